#include "tracelib/preload/features/checks/handle_table.h"

#include "tracelib/preload/base/memo.h"
#include "tracelib/preload/features/checks/handle_shapes.h"
#include "tracelib/preload/rank/mpi/type_contents.h"

#include <algorithm>
#include <cstdio>
#include <tuple>

namespace stopline::preload {

namespace {

const char* nounOf(HandleKind kind) {
    constexpr const char* kNouns[] = {"communicator", "datatype",     "error handler", "file",
                                      "group",        "info object",  "operation",     "request",
                                      "window",       "attribute key"};
    return kNouns[std::size_t(kind)];
}

} // namespace

void HandleFault::report(Reporter& reporter, const CheckedCall& call, const char* argument) const {
    const char* noun = nounOf(kind);
    const char* article = std::strchr("eio", noun[0]) != nullptr ? "an" : "a";
    char value[96];
    if (freed) {
        std::snprintf(value, sizeof value, "%s %s that was already %s", article, noun,
                      kind == HandleKind::Request ? "completed or freed" : "freed");
    } else if (handle == 0 && kind != HandleKind::Request && !call.fortran) {
        std::snprintf(value, sizeof value, "a null pointer");
    } else {
        std::snprintf(value, sizeof value, "not %s %s; it may never have been set", article, noun);
    }
    reporter.report(RankProblem::InvalidArgument, call.mark, freedAt, "The argument %s of %s is %s.",
                    argument, call.spec->name, value);
}

HandleList::HandleList(const LoggedCall& call, const HandleArgument& argument)
    : m_word(call.words[argument.argument]),
      m_bytes(argument.kind == HandleKind::File ? sizeof(MPI_File) : sizeof(MPI_Comm)),
      m_size(argument.count < 0 ? 1 : std::max<Word>(0, call.words[argument.count])),
      m_byValue(argument.use == HandleUse::Value) {
    m_size = m_byValue || m_word != 0 ? m_size : 0;
}

HandleKey HandleList::operator[](Word index) const {
    if (m_bytes == sizeof(HandleKey)) {
        return m_byValue ? HandleKey(m_word) : *fromWord<const HandleKey*>(addressOf(index));
    }
    return m_byValue ? std::uint32_t(m_word) : *fromWord<const std::uint32_t*>(addressOf(index));
}

HandleTable::Entry& HandleTable::slotOf(HandleKind kind, HandleKey handle) {
    const std::size_t mask = m_entries.capacity() - 1;
    std::size_t slot = mixKey(0, Word(handle)) & mask;
    while (m_entries[slot].handle != 0 &&
           (m_entries[slot].handle != handle || m_entries[slot].kind != kind)) {
        slot = (slot + 1) & mask;
    }
    return m_entries[slot];
}

bool HandleTable::grow() {
    constexpr std::size_t kMostSlots = 1 << 20;
    const std::size_t slots = m_entries.capacity();
    const WorkArea old(slots * sizeof(Entry));
    if (slots == kMostSlots || old.data() == nullptr || !m_entries.reserve(2 * slots)) {
        return false;
    }
    std::memcpy(old.data(), m_entries.data(), slots * sizeof(Entry));
    std::ranges::fill(entries(), Entry{});
    for (const Entry& entry : std::span(reinterpret_cast<const Entry*>(old.data()), slots)) {
        if (entry.handle != 0) {
            slotOf(entry.kind, entry.handle) = entry;
        }
    }
    return true;
}

HandleTable::Entry* HandleTable::entryOf(HandleKind kind, HandleKey handle) {
    if (Entry& known = slotOf(kind, handle); known.handle != 0 || handle == 0) {
        return handle != 0 ? &known : nullptr;
    }
    m_complete = m_complete && (2 * m_used < m_entries.capacity() || grow());
    if (!m_complete) {
        return nullptr;
    }
    ++m_used;
    const bool predefined = kind != HandleKind::Key && isPredefinedHandle(kind, handle);
    return &(slotOf(kind, handle) = {handle, kind, predefined, false, 0, 0, 0, {}});
}

void HandleTable::onMade(HandleKind kind, HandleKey handle, const CallMark& mark) {
    if (Entry* entry = entryOf(kind, handle); entry != nullptr && !entry->predefined) {
        entry->committed = entry->committed && entry->references > 0;
        entry->references += entry->references < INT32_MAX ? 1 : 0;
        if (mark.site != 0) {
            entry->owed = std::min(entry->owed, entry->references - 1) + 1;
            entry->mark = mark;
        }
    }
}

void HandleTable::onFreed(HandleKind kind, HandleKey handle, const CallMark& mark) {
    if (Entry& entry = slotOf(kind, handle); entry.references > 0) {
        --entry.references;
        entry.owed = std::min(entry.owed, entry.references);
        entry.mark = entry.references == 0 ? mark : entry.mark;
    }
}

void HandleTable::onCommit(HandleKey type, const CallMark& mark) {
    if (Entry& entry = slotOf(HandleKind::Datatype, type);
        entry.owed > 0 && !std::exchange(entry.committed, true)) {
        entry.mark = mark;
    }
}

void HandleTable::onSeen(HandleKind kind, HandleKey handle) {
    if (slotOf(kind, handle).references == 0) {
        onMade(kind, handle, {});
    }
}

void HandleTable::onFortran(HandleKind kind, HandleKey handle, int number) {
    if (handle == 0) {
        m_unconverted = {kind, number};
    } else if (Entry& entry = slotOf(kind, handle); entry.handle != 0) {
        entry.fortran = number;
    }
}

/// Open MPI converts the Fortran number of a freed object to a null pointer.
HandleFault HandleTable::faultOfNull(HandleKind kind) {
    HandleFault fault{kind, 0, false, {}};
    const auto unconverted = std::exchange(m_unconverted, std::nullopt);
    for (const Entry& entry : entries()) {
        if (entry.handle != 0 && entry.kind == kind && unconverted == std::pair(kind, entry.fortran) &&
            entry.references == 0 && !entry.predefined && entry.mark.event >= fault.freedAt.event) {
            fault = {kind, entry.handle, true, entry.mark};
        }
    }
    return fault;
}

std::optional<HandleFault> HandleTable::faultOf(HandleKind kind, HandleKey handle) {
    if (handle == 0) { // which is MPICH's MPI_FILE_NULL
        return kind == HandleKind::File ? std::nullopt : std::optional(faultOfNull(kind));
    }
    if (const Entry& entry = slotOf(kind, handle); entry.handle != 0) {
        // Open MPI's Fortran layer makes error handlers without calling C, so their reuse is not seen.
        return entry.predefined || entry.references > 0 || !m_complete || kind == HandleKind::Errhandler
                   ? std::nullopt
                   : std::optional(HandleFault{kind, handle, true, entry.mark});
    }
    if (m_complete && !mayBeHandle(kind, handle)) {
        return HandleFault{kind, handle, false, {}};
    }
    // Whatever has made it unseen can do so again at the same address.
    if (Entry* entry = entryOf(kind, handle)) {
        entry->predefined = true;
    }
    return std::nullopt;
}

void HandleTable::reportLeaks() {
    constexpr int kMostRequests = 4096;
    int requests = 0;
    for (const Entry& entry : entries()) {
        if (entry.owed > 0 && entry.kind == HandleKind::Request && requests++ < kMostRequests) {
            Reporter::write(CheckRecord::Kind::Unfreed, entry.mark, 0);
        }
    }
    const auto leaks = [](const Entry& entry) {
        return entry.owed > 0 && entry.kind != HandleKind::Comm && entry.kind != HandleKind::Win &&
               entry.kind != HandleKind::Request;
    };
    const auto origin = [](const Entry& entry) {
        return std::tuple(entry.mark.stack, entry.mark.site, entry.kind);
    };
    // MPI has ended, so the order of the table no longer matters.
    const std::span leaked(m_entries.data(),
                           entries().size() - std::ranges::partition(entries(), leaks).size());
    std::ranges::sort(leaked, {}, origin);
    for (auto first = leaked.begin(); first != leaked.end();) {
        CheckRecord record;
        record.kind = CheckRecord::Kind::Problem;
        record.problem =
            first->kind == HandleKind::Datatype ? RankProblem::DatatypeLeak : RankProblem::HandleLeak;
        record.call = first->mark;
        record.text = first->committed ? "" : nounOf(first->kind);
        record.count = 0;
        // Programs and libraries keep a key for their attribute until the end.
        const std::uint64_t harmless = first->kind == HandleKind::Key ? 1 : 0;
        for (const auto same = origin(*first); first != leaked.end() && origin(*first) == same; ++first) {
            record.count += std::uint64_t(first->owed);
        }
        if (record.count > harmless) {
            Reporter::write(record);
        }
    }
    std::ranges::fill(entries(), Entry{});
}

} // namespace stopline::preload
