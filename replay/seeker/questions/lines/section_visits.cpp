#include "replay/seeker/questions/lines/section_visits.h"

#include "replay/protocol/wire.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/probe/inquiry.h"

#include <algorithm>

namespace stopline::seek {

using expression::Section;

namespace {

std::string encodedDigest(const Section& section, const expression::ThreadView& thread,
                          const SectionRequest& request, const std::function<void()>& tick) {
    SectionDigest digest;
    section.read(thread, [&](const Section::Run& run) {
        tick();
        digest.add(run.words, run.type.isReal(), request);
    });
    return wire::encode(digest);
}

std::string encodedValues(const Section& section, const expression::ThreadView& thread,
                          const std::function<void()>& tick) {
    using Kind = expression::NumberType::Kind;
    SectionValues values;
    values.parts = section.parts();
    values.fortran = section.isFortran();
    values.element = section.syntax().element;
    values.namedCounters = section.syntax().namedLoops;
    for (const expression::SectionLoop& loop : section.syntax().loops) {
        values.counters.push_back(loop.counter);
    }
    section.read(thread, [&](const Section::Run& run) {
        tick();
        if (run.type.isReal()) {
            values.kind = SectionValues::Kind::Real;
        } else if (run.type.kind == Kind::Signed) {
            values.kind = SectionValues::Kind::Signed;
        } else {
            values.kind = SectionValues::Kind::Unsigned;
        }
        values.bytes = run.type.bytes;
        if (run.startsRow) {
            values.rows.push_back({{run.counters.begin(), run.counters.end()}, run.step, 0, {}, run.stride});
        }
        SectionRow& row = values.rows.back();
        if (run.startsRow || !run.regular) {
            row.addresses.insert(row.addresses.end(), run.addresses.begin(), run.addresses.end());
        }
        row.count += run.words.size() / values.parts;
        values.words.append(reinterpret_cast<const char*>(run.words.data()), run.words.size_bytes());
    });
    return wire::encode(values);
}

} // namespace

SectionVisits::SectionVisits(const LineCode& code, const VisitRequest& request) : m_request(request.section) {
    try {
        for (const auto& [address, scope] : code.scopes) {
            m_sections.try_emplace(address, request.expressions.at(0), scope);
        }
    } catch (const expression::Unsupported& reason) {
        throw SearchError("cannot read `" + request.expressions.at(0) + "` in " + code.function + ": " +
                          reason.what());
    }
}

bool SectionVisits::wantsSegments(std::uint64_t first, std::uint64_t last) const {
    const auto next = std::ranges::lower_bound(m_request.wanted, first, {}, &Mark::calls);
    return m_request.form == SectionRequest::Form::Digests ||
           (next != m_request.wanted.end() && next->calls <= last);
}

bool SectionVisits::wants(const Mark& moment) const {
    return m_request.form == SectionRequest::Form::Digests ||
           std::ranges::any_of(
               std::ranges::equal_range(m_request.wanted, moment.calls, {}, &Mark::calls),
               [&moment](const Mark& one) { return one.hops.empty() || one.hops == moment.hops; });
}

VisitValue SectionVisits::valueAt(Address pc, const expression::ThreadView& thread,
                                  const std::function<void()>& tick) const {
    const Section& section = m_sections.at(pc);
    try {
        return {VisitValue::Kind::Text, 0,
                m_request.form == SectionRequest::Form::Digests
                    ? encodedDigest(section, thread, m_request, tick)
                    : encodedValues(section, thread, tick)};
    } catch (const expression::NoValue& reason) {
        return {VisitValue::Kind::Missing, 0, reason.what()};
    }
}

} // namespace stopline::seek
