#include "tracelib/preload/features/checks/open_buffers.h"

#include "tracelib/format/logs/data_log.h"
#include "tracelib/preload/rank/process/rank.h"

namespace stopline::preload {

namespace {

Word endOfRegions(std::span<const Region> regions) {
    return std::ranges::max(regions, {}, &Region::end).end();
}

} // namespace

BufferUse OpenBuffers::useOf(const Entry& entry) {
    return {{m_regions.data() + entry.first, entry.regions}, entry.output};
}

void OpenBuffers::checkOverlap(const CheckedCall& call, std::span<const BufferUse> uses) {
    for (const BufferUse& use : empty() ? uses.first(0) : uses) {
        const Word begin = use.regions.front().begin;
        const Word end = endOfRegions(use.regions);
        for (const Entry& entry : entries()) {
            if (entry.active && (use.output || entry.output) && begin < entry.end && entry.begin < end &&
                regionsOverlap(use.regions, useOf(entry).regions)) {
                m_reporter.report(RankProblem::BufferOverlap, call.mark, entry.call,
                                  "%s %s memory that an incomplete %s %s.", call.spec->name,
                                  use.output ? "receives into" : "sends from", entry.function,
                                  entry.output ? "receives into" : "sends from");
                return;
            }
        }
    }
}

std::uint64_t OpenBuffers::hashOf(const Entry& entry) {
    // A datatype with absolute addresses has its regions in several objects.
    const bool oneObject = entry.regions > 1 && m_memory.isOneObject(entry.begin, entry.end);
    if (oneObject && !m_memory.readable({entry.begin, entry.end - entry.begin, 1, 0})) {
        return 0;
    }
    std::uint64_t hash = 0;
    for (const Region& region : useOf(entry).regions) {
        if (!oneObject && !m_memory.readable(region)) {
            return 0;
        }
        for (std::int64_t i = 0; i < region.count; ++i) {
            hash = trace::chainHash(hash, fromWord<const void*>(region.block(i)), std::size_t(region.bytes));
        }
    }
    return hash | 1U;
}

void OpenBuffers::activate(Entry& entry, const CheckedCall& call) {
    entry.active = true;
    entry.function = call.spec->name;
    entry.call = call.mark;
    entry.onStack = m_memory.onMainStack(entry.begin);
    entry.hash = entry.output ? 0 : hashOf(entry);
    (void)m_memory.blockAt(entry.begin, true);
}

bool OpenBuffers::makeRoom(std::size_t regions) {
    if (m_regionCount + regions > m_regions.capacity()) {
        m_regionCount = 0;
        for (Entry& entry : entries()) {
            std::memmove(&m_regions[m_regionCount], &m_regions[entry.first], entry.regions * sizeof(Region));
            entry.first = std::exchange(m_regionCount, m_regionCount + entry.regions);
        }
        return m_regionCount + regions <= kMostRegions && m_regions.reserve(2 * (m_regionCount + regions));
    }
    return true;
}

void OpenBuffers::add(const CheckedCall& call, MPI_Request request, std::span<const BufferUse> uses) {
    if (m_count + uses.size() > kMostEntries) {
        m_count = std::size_t(std::copy(m_entries + m_count / 2, m_entries + m_count, m_entries) - m_entries);
    }
    for (const BufferUse& use : uses) {
        if (!makeRoom(use.regions.size())) {
            continue;
        }
        Entry& entry = m_entries[m_count++] = {};
        entry.request = request;
        entry.begin = use.regions.front().begin;
        entry.end = endOfRegions(use.regions);
        entry.first = std::exchange(m_regionCount, m_regionCount + use.regions.size());
        entry.regions = use.regions.size();
        std::ranges::copy(use.regions, &m_regions[entry.first]);
        entry.output = use.output;
        entry.window = call.get<MPI_Win>(Role::Window);
        entry.target = call.get<int>(Role::Target);
        entry.argument = use.argument;
        entry.pointer = call.words[use.argument];
        entry.madeEvent = call.mark.event;
        entry.persistent = call.spec->timing == Timing::Persistent;
        if (!entry.persistent) {
            activate(entry, call);
        }
    }
}

void OpenBuffers::start(const CheckedCall& call, MPI_Request request) {
    for (Entry& entry : entries()) {
        if (entry.request == request && !entry.active) {
            const BufferUse use = useOf(entry);
            checkOverlap(call, {&use, 1});
            activate(entry, call);
        }
    }
}

void OpenBuffers::logLent(const Entry& entry, const CheckedCall& completion) {
    if ((rank.header->alsoNoted.load(std::memory_order_relaxed) & trace::kNoteLentBuffers) == 0) {
        return;
    }
    AccessRecord record;
    record.kind = AccessRecord::Kind::Lent;
    record.writes = entry.output;
    record.argument = entry.argument;
    record.thread = entry.call.thread;
    record.madeEvent = entry.madeEvent;
    record.startEvent = entry.call.event;
    constexpr std::size_t kMostLentRegions = 256;
    const std::span<const Region> regions =
        useOf(entry).regions.first(std::min(entry.regions, kMostLentRegions));
    for (const Region& region : regions) {
        record.add({region.begin - entry.pointer, region.bytes, region.count, region.stride});
        if (record.regionCount == AccessRecord::kMostRegions || &region == &regions.back()) {
            m_lent.write(completion.mark, record);
            record.regionCount = 0;
        }
    }
}

template <typename Predicate>
void OpenBuffers::completeIf(const CheckedCall& call, Predicate completes) {
    const CallMark* reported = nullptr;
    for (Entry& entry : entries()) {
        if (!completes(entry) || !std::exchange(entry.active, false) ||
            (reported != nullptr && reported->event == entry.call.event)) {
            continue;
        }
        if (entry.onStack && m_memory.onMainStack(call.stackPointer) && entry.begin < call.stackPointer) {
            m_reporter.report(RankProblem::BufferFreed, entry.call, call.mark,
                              "The buffer of %s is a local variable of a function that returned before the "
                              "%s completed.",
                              entry.function, entry.noun());
            reported = &entry.call;
            continue;
        }
        logLent(entry, call);
        if (entry.hash != 0 && entry.hash != hashOf(entry)) {
            const auto shares = [&](const Entry& other) {
                return other.active && other.call.event != entry.call.event && other.begin == entry.begin;
            };
            const long others = std::ranges::count_if(entries(), shares);
            m_reporter.report(
                RankProblem::BufferModified, entry.call, call.mark,
                others == 0 ? "The buffer of %s changed before the %s completed."
                            : "The buffer of %s changed before the %s completed; %ld open %ss share it.",
                entry.function, entry.noun(), others + 1, entry.noun());
            reported = &entry.call;
        }
    }
    m_count -= std::ranges::remove_if(entries(), [](const Entry& entry) {
                   return !entry.active && !entry.persistent;
               }).size();
}

void OpenBuffers::complete(const CheckedCall& call, MPI_Request request) {
    completeIf(
        call, [request](const Entry& entry) { return entry.request == request && request != MPI_Request{}; });
}

void OpenBuffers::completeTransfers(const CheckedCall& call) {
    completeIf(call, [&call](const Entry& entry) {
        return entry.window != MPI_Win{} && entry.window == call.get<MPI_Win>(Role::Window) &&
               (!call.has(Role::Target) || entry.target == call.get<int>(Role::Target));
    });
}

void OpenBuffers::forgetTransfers(MPI_Win window) {
    m_count -= std::ranges::remove(entries(), window, &Entry::window).size();
}

void OpenBuffers::forget(MPI_Request request) {
    m_count -= std::ranges::remove(entries(), request, &Entry::request).size();
}

bool OpenBuffers::isInUse(HeapBlock block) {
    return std::ranges::any_of(entries(), [block](const Entry& entry) {
        return entry.active && block.begin <= entry.begin && entry.begin < block.end;
    });
}

void OpenBuffers::onRelease(HeapBlock block, const CallMark& caller) {
    const auto inBlock = [block](const Entry& entry) {
        return block.begin <= entry.begin && entry.begin < block.end;
    };
    for (const Entry& entry : entries()) {
        if (entry.active && inBlock(entry)) {
            m_reporter.report(RankProblem::BufferFreed, entry.call, caller,
                              "The buffer of %s was freed before the %s completed.", entry.function,
                              entry.noun());
            break;
        }
    }
    m_count -= std::ranges::remove_if(entries(), inBlock).size();
}

} // namespace stopline::preload
