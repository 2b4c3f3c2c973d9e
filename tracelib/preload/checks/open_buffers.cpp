#include "tracelib/preload/checks/open_buffers.h"

#include "tracelib/format/data_log.h"

namespace stopline::preload {

void OpenBuffers::checkOverlap(const CheckedCall& call, std::span<const BufferUse> uses) {
    for (const Entry& entry : entries()) {
        for (const BufferUse& use : uses) {
            if (entry.active && (use.output || entry.use.output) && use.region.overlaps(entry.use.region)) {
                m_reporter.report(RankProblem::BufferOverlap, call.mark, entry.call,
                                  "%s %s memory that an incomplete %s %s.", call.spec->name,
                                  use.output ? "receives into" : "sends from", entry.function,
                                  entry.use.output ? "receives into" : "sends from");
                return;
            }
        }
    }
}

std::uint64_t OpenBuffers::hashOf(const Region& region) const {
    if (!m_memory.readable(region)) {
        return 0;
    }
    std::uint64_t hash = 0;
    for (std::int64_t i = 0; i < region.count; ++i) {
        hash = trace::chainHash(hash, fromWord<const void*>(region.block(i)), std::size_t(region.bytes));
    }
    return hash | 1U;
}

void OpenBuffers::activate(Entry& entry, const CheckedCall& call) {
    const Region& region = entry.use.region;
    entry.active = true;
    entry.function = call.spec->name;
    entry.call = call.mark;
    entry.onStack = m_memory.onMainStack(region.begin);
    entry.hash = entry.use.output ? 0 : hashOf(region);
    (void)m_memory.blockAt(region.begin, true);
}

void OpenBuffers::add(const CheckedCall& call, MPI_Request request, std::span<const BufferUse> uses) {
    if (m_count + uses.size() > kMostEntries) {
        m_count = std::size_t(std::copy(m_entries + m_count / 2, m_entries + m_count, m_entries) - m_entries);
    }
    for (const BufferUse& use : uses) {
        Entry& entry = m_entries[m_count++] = {};
        entry.request = request;
        entry.use = use;
        entry.persistent = call.spec->timing == Timing::Persistent;
        if (!entry.persistent) {
            activate(entry, call);
        }
    }
}

void OpenBuffers::start(const CheckedCall& call, MPI_Request request) {
    for (Entry& entry : entries()) {
        if (entry.request == request && !entry.active) {
            checkOverlap(call, {&entry.use, 1});
            activate(entry, call);
        }
    }
}

void OpenBuffers::complete(const CheckedCall& call, MPI_Request request) {
    const CallMark* reported = nullptr;
    for (Entry& entry : entries()) {
        if (entry.request != request || !std::exchange(entry.active, false) ||
            (reported != nullptr && reported->event == entry.call.event)) {
            continue;
        }
        const Region& region = entry.use.region;
        if (entry.onStack && m_memory.onMainStack(call.stackPointer) && region.begin < call.stackPointer) {
            m_reporter.report(RankProblem::BufferFreed, entry.call, call.mark,
                              "The buffer of %s is a local variable of a function that returned before the "
                              "request completed.",
                              entry.function);
            reported = &entry.call;
        } else if (entry.hash != 0 && entry.hash != hashOf(region)) {
            const auto shares = [&](const Entry& other) {
                return other.active && other.call.event != entry.call.event &&
                       other.use.region.begin == region.begin;
            };
            const long others = std::ranges::count_if(entries(), shares);
            m_reporter.report(
                RankProblem::BufferModified, entry.call, call.mark,
                others == 0
                    ? "The buffer of %s changed before the request completed."
                    : "The buffer of %s changed before the request completed; %ld open requests share it.",
                entry.function, others + 1);
            reported = &entry.call;
        }
    }
    m_count -= std::ranges::remove_if(entries(), [](const Entry& entry) {
                   return !entry.active && !entry.persistent;
               }).size();
}

void OpenBuffers::forget(MPI_Request request) {
    m_count -= std::ranges::remove(entries(), request, &Entry::request).size();
}

void OpenBuffers::onRelease(HeapBlock block, const CallMark& caller) {
    const auto inBlock = [block](const Entry& entry) {
        return block.begin <= entry.use.region.begin && entry.use.region.begin < block.end;
    };
    for (const Entry& entry : entries()) {
        if (entry.active && inBlock(entry)) {
            m_reporter.report(RankProblem::BufferFreed, entry.call, caller,
                              "The buffer of %s was freed before the request completed.", entry.function);
            break;
        }
    }
    m_count -= std::ranges::remove_if(entries(), inBlock).size();
}

} // namespace stopline::preload
