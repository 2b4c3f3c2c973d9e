#include "replay/seeker/mechanisms/search/history_search.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/base/process/process_use.h"
#include "replay/seeker/mechanisms/probe/history_advice.h"
#include "replay/seeker/mechanisms/probe/relocation.h"
#include "replay/seeker/mechanisms/probe/resting_threads.h"

#include <algorithm>
#include <ranges>
#include <utility>

namespace stopline::seek {

namespace {

/// A walk that reports only the hits that count.
class FilteredWalk {
  public:
    FilteredWalk(Probe& probe, const Window& window, const Wanted& wanted)
        : walk(probe, window.from, window.to, wanted.observed), m_probe(probe), m_wanted(wanted) {
        for (const Trigger& trigger : wanted.observed.others) {
            changed(trigger);
        }
    }

    std::optional<Hit> next() {
        while (auto hit = walk.next()) {
            if (changed(hit->trigger) &&
                (!m_wanted.accepts || hit->threadPc != 0 || m_wanted.accepts(*hit, m_probe))) {
                return hit;
            }
        }
        return std::nullopt;
    }

    Walk walk;

  private:
    bool changed(const Trigger& trigger) {
        if (!m_wanted.onlyChanges || trigger.kind != Trigger::Kind::Write) {
            return true;
        }
        const std::uint64_t value = m_probe.memory().word(trigger.address, trigger.size);
        return std::exchange(m_values[trigger.address], value) != value;
    }

    Probe& m_probe;
    const Wanted& m_wanted;
    std::map<Address, std::uint64_t> m_values;
};

} // namespace

std::vector<Window> HistorySearch::windowsBefore(const Mark& moment) const {
    std::vector<Window> windows;
    Mark to = moment;
    const auto add = [&](const Mark& from) {
        if (from != to && from.leadsTo(to)) {
            windows.push_back({Position::on(from), to});
            to = from;
        }
    };
    const auto extend = [&](const Mark& from) {
        for (const Mark& assignment : m_replays.assignments()) {
            if (from.leadsTo(assignment)) {
                add(assignment);
            }
        }
        add(from);
    };
    std::set<std::uint64_t> distances = m_replays.quickPlacesBefore(moment);
    distances.insert({1, 16, 4096, UINT64_MAX});
    for (const std::uint64_t occurrences : distances) {
        extend(moment.back(occurrences));
    }
    const std::vector<Root>& roots = m_replays.roots();
    for (auto root = roots.rbegin(); root != roots.rend(); ++root) {
        // A window starts where a probe comes quickly, unless it would be much longer or shorter than
        // planned.
        std::set<std::uint64_t> segments = m_replays.quickSegments(*root);
        for (const std::uint64_t calls : {1, 8, 64, 512}) {
            const auto near = segments.lower_bound(moment.calls - std::min(moment.calls, 2 * calls - 1));
            if (root->firstSegment + calls < moment.calls &&
                (near == segments.end() || *near >= moment.calls - calls / 2)) {
                segments.insert(moment.calls - calls);
            }
        }
        for (const std::uint64_t segment : std::views::reverse(segments)) {
            extend({segment});
        }
        extend({root->firstSegment});
    }
    STOPLINE_ASSERT(m_replays.roots().front().firstSegment > moment.calls || to.hops.empty(),
                    "the windows reach back to the start of a segment");
    return windows;
}

bool HistorySearch::carryInto(const Window& window, std::vector<Trigger>& triggers) const {
    const std::uint64_t lineage = m_replays.rootOf(window.from.at.calls).lineage;
    std::unique_ptr<Probe> later;
    std::unique_ptr<Probe> earlier;
    for (Trigger& trigger : triggers) {
        if (trigger.lineage == 0 || trigger.lineage == lineage) {
            continue;
        }
        if (!later) {
            const Mark lastSegment{window.to.calls - 1};
            later = m_replays.reach(window.to);
            earlier = m_replays.reach(lastSegment);
            Walk(*earlier, Position::on(lastSegment), window.to).next();
        }
        const auto moved = relocate(later->memory(), earlier->memory(), trigger.address, trigger.size,
                                    later->registers().sp());
        if (!moved) {
            return false;
        }
        trigger.address = *moved;
        trigger.lineage = lineage;
    }
    return true;
}

void HistorySearch::forEach(const Window& window, const Wanted& wanted,
                            const std::function<bool(const Hit&, Probe&)>& visit) const {
    const auto probe = m_replays.reach(window.from.at);
    FilteredWalk walk(*probe, window, wanted);
    for (auto hit = walk.next(); hit && visit(*hit, *probe);) {
        hit = walk.next();
    }
}

std::optional<Found> HistorySearch::firstIn(Window window, const Wanted& wanted) const {
    std::optional<Found> first;
    std::set<Address> shared;
    {
        const auto probe = m_replays.reach(window.from.at);
        FilteredWalk hits(*probe, window, wanted);
        if (const auto hit = hits.next()) {
            first = describe(*hit, *probe);
        }
        shared.insert(probe->tracee().sharedCode().begin(), probe->tracee().sharedCode().end());
    }
    // The walk has stopped observing the code that other threads ran, so an earlier hit may be there.
    for (const Address address : wanted.observed.code.size() > 1 ? shared : std::set<Address>()) {
        if (first && !window.from.at.leadsTo(first->moment())) {
            break;
        }
        if (first) {
            window = {Position::on(window.from.at), first->moment()};
        }
        if (auto earlier = firstIn(window, {{{address}}, wanted.accepts})) {
            first = std::move(earlier);
        }
    }
    return first;
}

/// Stopping at every line of a loop would be slow. So an address is ignored after a few hits, and the search
/// starts again from the last hit that was seen. Its address is the rarest, as that of an outer loop, and is
/// then counted to the end. A loop nest costs the sum of its lengths, not their product.
std::optional<Found> HistorySearch::narrow(Window window, const Wanted& wanted) const {
    using Clock = std::chrono::steady_clock;
    constexpr std::chrono::milliseconds kLongWork(30);
    constexpr int kHitsPerAddress = 4;
    std::optional<Found> best;
    std::set<Address, std::greater<>> shared; // after the exit of a loop, its head need not be counted
    for (bool complete = false; !complete;) {
        const Mark start = window.from.at;
        const auto probe = m_replays.reach(start);
        if (wanted.onStart) {
            wanted.onStart(*probe);
        }
        FilteredWalk hits(*probe, window, wanted);
        const Trigger counted =
            best ? best->hit.trigger
                 : Trigger::code(wanted.observed.code.size() == 1 ? wanted.observed.code[0] : 0);
        std::map<Address, int> seen;
        complete = true;
        for (auto since = Clock::now(); auto hit = hits.next(); since = Clock::now()) {
            // The later marks then count from the end of that work, and their probes start there.
            const bool followsWork = wanted.observed.others.empty() && hit->trigger != counted &&
                                     hit->position.at.calls == window.to.calls &&
                                     Clock::now() - since > kLongWork;
            if (hit->trigger.kind == Trigger::Kind::Code && hit->trigger != counted &&
                ++seen[hit->trigger.address] == kHitsPerAddress) {
                hits.walk.ignore(hit->trigger);
                complete = false;
            }
            if (hit->threadPc == 0) {
                window.from = hit->position;
            }
            // The stack of a rare write saves a replay to it.
            const bool isRareWrite = hit->trigger.kind == Trigger::Kind::Write && !hit->skimmed &&
                                     !hit->inCall && hit->threadPc == 0 && wanted.observed.code.size() <= 1 &&
                                     ++seen[hit->trigger.address] <= 2 * kHitsPerAddress &&
                                     othersSleep(*probe);
            best = isRareWrite ? describe(*hit, *probe) : Found{*hit, {}};
            if (hit->position.at != start &&
                ((followsWork && m_replays.keepForLater(*probe, *hit)) ||
                 (hit->trigger == counted && m_replays.keepOnTheWay(*probe, *hit)))) {
                complete = false;
                break;
            }
        }
        if (complete && wanted.onEnd) {
            wanted.onEnd(*probe);
        }
        shared.insert(probe->tracee().sharedCode().begin(), probe->tracee().sharedCode().end());
    }
    // Code that other threads run too needs a debug register, which only the main thread has.
    for (const Address address : shared) {
        Wanted one{{{address}, {}, wanted.observed.skims}, wanted.accepts};
        one.observed.thread = wanted.observed.thread;
        if (const auto found = narrow(window, one)) {
            best = found;
            window.from = found->hit.position;
        }
    }
    return best;
}

std::optional<Found> HistorySearch::lastIn(const Window& window, const Wanted& wanted) const {
    // The last hit is mostly acceptable, and without looking at each the kernel can count them.
    Wanted any = wanted;
    any.accepts = {};
    any.observed.skims = !wanted.onlyChanges;
    auto found = narrow(window, any);
    STOPLINE_LOG("window from ", window.from.at.text(), " to ", window.to.text(), ": ",
                 found ? found->moment().text() : "no hit");
    STOPLINE_ASSERT(
        !found || (window.from.at.calls <= found->moment().calls && found->moment().calls <= window.to.calls),
        "a hit lies in its window");
    if (!found || (!wanted.accepts && !found->stack.empty())) {
        return found;
    }
    const Hit hit = found->hit;
    found = m_replays.look(hit.position.at, [&](Probe& probe) {
        return !wanted.accepts || hit.threadPc != 0 || wanted.accepts(hit, probe)
                   ? std::optional(describe(hit, probe))
                   : std::nullopt;
    });
    found = found ? found : narrow(window, wanted);
    return found && found->stack.empty() ? describe(found->hit, *m_replays.reach(found->moment())) : found;
}

std::optional<Found> HistorySearch::last(const Mark& before, const Wanted& wanted) const {
    const auto threadAt = [this](const Mark& moment) {
        return m_replays.reach(moment)->registers().threadPointer();
    };
    // The lines of a frame belong to one thread, whichever threads have made the calls meanwhile.
    const bool isNamed = !before.hops.empty() && before.hops.front().trigger.kind == Trigger::Kind::Thread;
    const bool keepsThread =
        (isNamed || (m_replays.sawThreads() && wanted.accepts)) && wanted.observed.others.empty();
    Address thread = isNamed ? before.hops.front().trigger.address : 0;
    Wanted own = wanted;
    for (const Window& window : windowsBefore(before)) {
        own.observed.thread = 0;
        if (keepsThread && window.from.at.calls < before.calls && window.from.at.hops.empty()) {
            thread = thread != 0 ? thread : threadAt(before);
            if (isNamed || threadAt(window.from.at) != thread) {
                own.observed.thread = thread;
            }
        }
        if (auto found = lastIn(window, own)) {
            return found;
        }
    }
    return std::nullopt;
}

Wanted HistorySearch::inFrame(const StackFrame& frame, std::vector<Address> code) const {
    return {{std::move(code)}, [this, cfa = frame.cfa](const Hit& hit, Probe& probe) {
                return hit.trigger.kind != Trigger::Kind::Code ||
                       m_image.unwind(probe.tracee(), 1).front().cfa >= cfa;
            }};
}

Found HistorySearch::lastRow(const Mark& before, const StackFrame& frame) const {
    if (auto found =
            last(before, inFrame(frame, frame.function->addresses([](const Row&) { return true; })))) {
        return *std::move(found);
    }
    throw nothingFound("earlier line");
}

Mark HistorySearch::throughWriteBeside(const Mark& write, Address distance) const {
    constexpr int kMostHits = 200;
    std::vector<Trigger> neighbours(2, write.hops.back().trigger);
    neighbours[0].address -= distance;
    neighbours[1].address += distance;
    Position last = Position::on(write.back(1));
    int hits = 0;
    for (bool goesOn = true; std::exchange(goesOn, false);) {
        forEach({last, write}, {{{}, neighbours}}, [&](const Hit& hit, Probe& probe) {
            // Libraries use the stack differently from replay to replay, which would spoil the count.
            if (hit.threadPc != 0 || hit.inCall || m_image.functionAt(probe.registers().pc()) == nullptr) {
                return false;
            }
            last = hit.position;
            goesOn = ++hits == 1 && m_replays.keepForLater(probe, hit);
            return !goesOn && hits < kMostHits;
        });
    }
    return last.onTo(write);
}

/// In a sweep over an array, a nearby element was written shortly before. Going through that write saves
/// counting the iterations up to it. In a large array, one in an earlier row does the same for outer loops.
/// A local variable of a large rank often gets the result of long loops. The way then leads through its line.
Mark HistorySearch::throughNeighbour(const Found& write) const {
    constexpr Address kNear = 192; // a multiple of common element sizes, and wider than a vector store
    constexpr Address kFar = 128 * kNear;
    constexpr Address kLargeArray = 8 << 20;
    const Mark& moment = write.moment();
    if (!moment.endsWith(Trigger::Kind::Write)) {
        return moment;
    }
    if (m_lastDetour.first != moment) {
        const StackFrame& frame = write.stack.front();
        const auto largeRegions = [](Probe& probe) {
            std::vector<process::ProcessMemory::Region> regions;
            if (process::ProcessUse::of(probe.tracee().pid()).privateBytes >= kLargeArray) {
                regions = probe.memory().regions();
            }
            std::erase_if(regions, [](const process::ProcessMemory::Region& one) {
                return one.kind == process::ProcessMemory::Region::Kind::Stack ||
                       one.end - one.begin < kLargeArray;
            });
            return regions;
        };
        const auto regions = frame.function != nullptr ? m_replays.look(moment.back(1), largeRegions)
                                                       : std::vector<process::ProcessMemory::Region>();
        const Hop& last = moment.hops.back();
        const bool isLarge = std::ranges::any_of(
            regions, [at = last.trigger.address](const auto& one) { return one.begin < at && at < one.end; });
        std::optional<Found> row;
        if (!regions.empty() && last.count == 1 &&
            frameHolding(write.stack, frame.cfa - kFar, last.trigger.address) != nullptr) {
            const auto all = [](const Row&) { return true; };
            row = lastIn({Position::on(moment.back(1)), moment},
                         inFrame(frame, frame.function->addresses(all)));
        }
        const Mark near = isLarge ? throughWriteBeside(moment, kFar) : moment;
        m_lastDetour = {moment, row ? row->hit.position.onTo(moment) : throughWriteBeside(near, kNear)};
    }
    return m_lastDetour.second;
}

Found HistorySearch::rowOfWrite(const Found& write, const StackFrame& frame) const {
    return lastRow(throughNeighbour(write), frame);
}

std::vector<Trigger> HistorySearch::watch(const Probe& probe, Address address, std::uint64_t size) const {
    std::vector<Trigger> triggers = writeTriggers(address, size);
    for (Trigger& trigger : triggers) {
        trigger.lineage = m_image.isFixed(probe.memory(), address)
                              ? 0
                              : m_replays.rootOf(probe.replay().calls.load()).lineage;
    }
    return triggers;
}

Found HistorySearch::describe(const Hit& hit, Probe& probe) const {
    return {hit, m_image.unwind(probe.tracee()), probe.event()};
}

Found HistorySearch::at(const Mark& moment) const {
    return m_replays.look(moment, [&](Probe& probe) { return describe({{}, Position::on(moment)}, probe); });
}

SearchError HistorySearch::nothingFound(const std::string& what) const {
    const Root& oldest = m_replays.roots().front();
    if (oldest.firstSegment == 0) {
        return SearchError("has no " + what);
    }
    if (oldest.info.event <= kEndOfInit) {
        return SearchError("has no " + what + " in its history, which starts at MPI_Init");
    }
    SearchError error("has no " + what + " in its history, which starts at event " +
                      std::to_string(oldest.info.event) + historyAdvice(m_replays.control()));
    error.isAtStartOfPast = true;
    return error;
}

Spot spotOf(const Found& found) {
    Spot spot{found.moment(), found.event, found.stack.front().pc};
    if (const StackFrame* frame = programFrame(found.stack)) {
        const Row& row = frame->function->rowAt(frame->code);
        spot.file = *row.file;
        spot.line = row.line;
        spot.function = frame->function->name();
    }
    return spot;
}

Spot authorsSpot(ProgramImage& image, const Found& found) {
    Spot spot{found.moment(), found.event, found.stack.front().pc};
    const StackFrame* frame = authorFrame(found.stack);
    if (frame == nullptr) {
        spot.function = image.nameAt(spot.pc);
        return spot;
    }
    const Row& row = frame->function->rowAt(frame->code);
    const auto line = image.files().lineAt(frame->code);
    const bool known = line && line->line != 0;
    spot.file = known ? line->file : *row.file;
    spot.line = known ? line->line : row.line;
    spot.function = known && !line->callers.empty() ? line->function : frame->function->name();
    return spot;
}

const StackFrame* authorFrame(const Stack& stack) {
    const auto own = std::ranges::find_if(stack, [](const StackFrame& frame) {
        return frame.function != nullptr && frame.function->isAuthors();
    });
    return own != stack.end() ? &*own : programFrame(stack);
}

const StackFrame* frameHolding(const Stack& stack, Address sp, Address address) {
    const auto frame =
        std::ranges::find_if(stack, [address](const StackFrame& one) { return address < one.cfa; });
    return address >= sp - processor::kRedZone && frame != stack.end() && frame->function != nullptr
               ? &*frame
               : nullptr;
}

} // namespace stopline::seek
