#include "replay/seeker/questions/origins/allocation_search.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/seeker/mechanisms/search/stops/thread_search.h"

#include <elfutils/libdwfl.h>
#include <ranges>
#include <utility>

namespace stopline::seek {

namespace {

using trace::BlockWatch;

Address findBlockWatch(debuginfo::ProcessImage& image) {
    for (const std::string& path : image.files()) {
        Dwfl_Module* module =
            path.find("/libstopline-mpi-") != std::string::npos ? image.withDebugInformation(path) : nullptr;
        for (int i = module != nullptr ? dwfl_module_getsymtab(module) : 0; --i > 0;) {
            GElf_Sym symbol;
            GElf_Addr address = 0;
            const char* name =
                dwfl_module_getsym_info(module, i, &symbol, &address, nullptr, nullptr, nullptr);
            if (name != nullptr && std::string_view(name) == trace::kBlockWatchSymbol) {
                return address;
            }
        }
    }
    return 0;
}

} // namespace

AllocationSearch::AllocationSearch(Inquiry& inquiry, const HistorySearch& search)
    : m_inquiry(inquiry), m_search(search), m_watch(findBlockWatch(search.image().files())) {}

std::uint64_t AllocationSearch::lineageOf(const Window& window) const {
    return m_search.replays().rootOf(window.from.at.calls).lineage;
}

/// The library keeps the record, so the replay does not stop at any call.
AllocationSearch::Scan AllocationSearch::beginScan(const Window& window, const Trigger& watched,
                                                   const Probe& probe) const {
    Scan begun{
        window, {watched.address, 0, 0, 0, 0, {}, 0}, probe.memory().read(watched.address, watched.size)};
    if (!probe.memory().write(m_watch, {reinterpret_cast<char*>(&begun.record), sizeof begun.record})) {
        throw SearchError("lost a replay process; the host may be out of memory");
    }
    return begun;
}

void AllocationSearch::endScan(Scan& begun, const Trigger& watched, const Probe& probe) const {
    begun.after = probe.memory().read(watched.address, watched.size);
    probe.memory()
        .read(m_watch, sizeof begun.record)
        .copy(reinterpret_cast<char*>(&begun.record), sizeof begun.record);
}

AllocationSearch::Scan AllocationSearch::scan(const Window& window, const Trigger& watched) const {
    const auto probe = m_search.replays().reach(window.from.at);
    Scan result = beginScan(window, watched, *probe);
    Walk(*probe, window.from, window.to).next();
    endScan(result, watched, *probe);
    return result;
}

void AllocationSearch::accompany(const Window& window, const Trigger& watched, Wanted& write) {
    STOPLINE_ASSERT(write.observed.code.empty(), "one replay covers the window");
    if (m_watch != 0) {
        write.onStart = [=, this](const Probe& probe) { m_begun = beginScan(window, watched, probe); };
        write.onEnd = [=, this](const Probe& probe) {
            endScan(m_accompanied.emplace(m_begun), watched, probe);
        };
    }
}

bool AllocationSearch::allocatesDuring(const Probe& probe, const Trigger& watched,
                                       const std::function<void()>& walk) const {
    if (m_watch == 0 || watched.lineage == 0) {
        walk();
        return false;
    }
    Scan begun = beginScan({}, watched, probe);
    walk();
    endScan(begun, watched, probe);
    std::ignore = beginScan({}, {}, probe); // the probe goes on without the watch
    return begun.record.count != 0;
}

Wanted AllocationSearch::callOf(const Window& window, Address begin, std::uint64_t bytes) const {
    const std::uint64_t key = BlockWatch::keyOf(begin, bytes);
    const Address slot = BlockWatch::slotOf(key);
    return {{{}, {{Trigger::Kind::Write, slot, sizeof key, lineageOf(window)}}},
            [slot, key](const Hit&, Probe& probe) { return probe.memory().word(slot) == key; }};
}

Found AllocationSearch::lastCall(const Window& window, Address begin, std::uint64_t bytes) const {
    const Wanted wanted = callOf(window, begin, bytes);
    const ThreadSearch threads(m_inquiry, m_search);
    auto found = threads.lastIn(window, wanted);
    if (found && found->hit.threadPc != 0 && !std::exchange(m_inquiry.sawThreads, true)) {
        found = threads.lastIn(window, wanted); // that thread has ended before any probe did
    }
    // The search among several threads does not ask whether a hit is acceptable.
    if (!found || found->hit.threadPc != 0 ||
        (found->moment().endsWith(Trigger::Kind::Store) &&
         !wanted.accepts(found->hit, *m_search.replays().reach(found->moment())))) {
        throw SearchError(std::string("allocates that memory by another call in each replay") +
                          (m_inquiry.sawThreads ? kUnevenThreads : ""));
    }
    return *found;
}

std::string AllocationSearch::nameOf(const Found& found, trace::Allocator allocator) const {
    const ProgramImage& image = m_search.image();
    const StackFrame* caller = programFrame(found.stack);
    const Address called = caller != nullptr && caller != &found.stack.front() ? std::prev(caller)->code : 0;
    return called != 0 && (found.hit.inCall || image.moduleAt(called) != Module::Stopline)
               ? image.nameAt(called)
               : trace::kAllocatorNames[std::size_t(allocator)];
}

std::optional<Allocation> AllocationSearch::lastIn(const Window& window, const Trigger& watched,
                                                   const std::optional<Found>& write) {
    const std::optional<Scan> whole = std::exchange(m_accompanied, std::nullopt);
    Window rest = window;
    const bool inAnyThread = write && write->moment().endsWith(Trigger::Kind::Store);
    if (write) {
        // The moment of a store in any thread is no place on the way to the window's end.
        if (write->hit.inCall) {
            rest.from = Position::on({write->moment().calls + 1});
        } else if (inAnyThread) {
            rest.from = Position::on({write->moment().calls});
        } else {
            rest.from = write->hit.position;
        }
    }
    if (m_watch == 0 || (write && write->hit.threadPc != 0) || rest.from.at == rest.to ||
        (write && whole && whole->record.count == 0)) {
        return std::nullopt;
    }
    Scan now = whole && !write ? *whole : scan(rest, watched);
    const BlockWatch::Record block = now.record;
    std::optional<Allocation> allocation;
    if (block.count >
        (block.count != 0 && inAnyThread ? scan({rest.from, write->moment()}, watched).record.count : 0)) {
        const Found found = lastCall(rest, block.begin, block.bytes);
        allocation = {found, block, nameOf(found, block.allocator)};
        if (!found.hit.inCall) {
            now.before =
                m_search.replays().reach(found.moment())->memory().read(watched.address, watched.size);
        }
    }
    // Unset memory differs between lineages. Within one, an assignment of the user can lie between windows.
    m_changed = m_changed || now.before != now.after ||
                (!m_scans.empty() && lineageOf(m_scans.back().window) == lineageOf(rest) &&
                 m_scans.back().before != now.after);
    m_scans.push_back(std::move(now));
    return allocation;
}

std::optional<Allocation> AllocationSearch::lastBefore(const Mark& moment, Address address) {
    std::vector<Trigger> watched{{Trigger::Kind::Write, address, 0, lineageOf({Position::on(moment), {}})}};
    for (const Window& window : m_search.windowsBefore(moment)) {
        if (!m_search.carryInto(window, watched)) {
            break;
        }
        if (auto allocation = lastIn(window, watched.front())) {
            return allocation;
        }
    }
    return std::nullopt;
}

std::optional<Found> AllocationSearch::releaseOf(const Allocation& allocation) const {
    for (const Scan& one : std::views::reverse(m_scans)) {
        // A block that starts later can only be there once this one has been released.
        const Address begin = one.record.address - allocation.offset();
        if (one.record.nearestRelease < begin) {
            continue;
        }
        // No walk can start at a moment of another thread. The window's last release must do then.
        const bool hasAllocation = &one == &m_scans.back();
        const bool takesLast = hasAllocation && changesThread(allocation.found.moment());
        const Window rest{hasAllocation && !takesLast ? allocation.found.hit.position : one.window.from,
                          one.window.to};
        std::optional<Found> release;
        const Wanted wanted = callOf(rest, begin, BlockWatch::kReleased);
        m_search.forEach(rest, wanted, [&](const Hit& hit, Probe& probe) {
            if (!wanted.accepts(hit, probe)) {
                return true; // forEach() has not asked that for another thread
            }
            release = m_search.describe(hit, probe);
            if (hit.threadPc != 0) {
                release->stack = m_search.image().unwind(probe.tracee(), probe.tracee().otherRegisters());
            }
            return takesLast;
        });
        if (release) {
            return release;
        }
    }
    return std::nullopt;
}

Mark AllocationSearch::startOfRealloc(const Allocation& allocation) const {
    const Mark& end = allocation.found.moment();
    return lastCall({Position::on({end.calls}), end}, allocation.block.old, BlockWatch::kReleased).moment();
}

} // namespace stopline::seek
