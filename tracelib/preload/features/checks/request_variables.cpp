#include "tracelib/preload/features/checks/request_variables.h"

#include "tracelib/preload/rank/mpi/mpi_state.h"

#include <algorithm>

namespace stopline::preload {

/// A Fortran layer passes converted copies to C.
Word RequestVariables::addressOf(const CheckedCall& call, int index) {
    const Role role = call.has(Role::Requests) ? Role::Requests : Role::Request;
    return call.fortran ? machine::notedArgument(call.argument(role)) + index * Word{sizeof(MPI_Fint)}
                        : call.get(role) + index * Word{sizeof(MPI_Request)};
}

Word RequestVariables::before(const CheckedCall& call) {
    const Word address = addressOf(call, 0);
    const Variable old = std::exchange(m_variables[std::uint64_t(address)], {});
    if (old.request == MPI_Request{} ||
        (!call.fortran && *fromWord<const MPI_Request*>(address) != old.request)) {
        return address;
    }
    const auto isAt = [](const CallMark& one, const CallMark& other) {
        return one.site == other.site && one.stack == other.stack;
    };
    Overwrite* known = std::find_if(m_overwrites, m_overwrites + m_count, [&](const Overwrite& one) {
        return isAt(one.victim, old.made) && isAt(one.by, call.mark);
    });
    if (known == std::end(m_overwrites)) {
        return address;
    }
    if (known == m_overwrites + m_count) {
        m_overwrites[m_count++] = {old.made, call.mark, 0, false};
        m_places.logRequest(old.made, address);
    }
    ++known->count;
    m_lost[keyOf(old.request)] = std::uint8_t(known - m_overwrites + 1);
    return address;
}

void RequestVariables::after(const CheckedCall& call, Word address) {
    m_variables[std::uint64_t(address)] = {*call.get<const MPI_Request*>(Role::Request), call.mark};
}

void RequestVariables::onGone(const CheckedCall& call, int index, MPI_Request request) {
    if (request == mpi.predefined.requestNull) {
        return;
    }
    if (Variable& variable = m_variables[std::uint64_t(addressOf(call, index))];
        variable.request == request) {
        variable = {};
    } else if (const std::uint8_t lost = m_lost[keyOf(request)]; lost != 0) {
        m_overwrites[lost - 1].copied = true;
    }
}

void RequestVariables::report() const {
    for (const Overwrite& one : std::span(m_overwrites, m_count)) {
        if (!one.copied) {
            CheckRecord record;
            record.kind = CheckRecord::Kind::Problem;
            record.problem = RankProblem::RequestOverwritten;
            record.call = one.victim;
            record.other = one.by;
            record.count = one.count;
            Reporter::write(record);
        }
    }
}

} // namespace stopline::preload
