#include "replay/seeker/mechanisms/probe/replays.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/process/process_end.h"
#include "gdbmi/base/process/process_use.h"
#include "replay/seeker/mechanisms/probe/history_advice.h"
#include "replay/seeker/mechanisms/probe/python_memory.h"
#include "replay/seeker/mechanisms/probe/resting_threads.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace stopline::seek {

namespace {

/// A moment at which a snapshot would serve further steps back.
struct Stage {
    enum class Use : std::uint8_t {
        Likely,
        Distant,
        /// Only if the segment before it has done most of the work. It then serves the calls up to the
        /// destination too.
        AfterWork,
    };
    Mark moment;
    Use use = Use::Likely;
};

/// The last one is the destination.
std::vector<Stage> stagesTo(const Mark& moment, bool isLarge) {
    constexpr std::uint64_t kLastCalls = 5;
    const auto before = [&moment](std::uint64_t calls) {
        return Mark{moment.calls - std::min(moment.calls, calls)};
    };
    std::vector<Stage> stages{
        {before(512), Stage::Use::Distant}, {before(64), Stage::Use::Distant}, {before(8)}};
    for (std::uint64_t calls = kLastCalls; isLarge && calls > 0; --calls) {
        stages.push_back({before(calls), Stage::Use::AfterWork});
    }
    Mark passed{moment.calls};
    stages.push_back({passed});
    for (const Hop& hop : moment.hops) {
        passed = passed.then(hop.trigger, hop.count);
        for (const std::uint64_t passesBefore : {8192U, 24U}) {
            if (hop.count > 4 * passesBefore) {
                stages.push_back({passed.back(passesBefore)});
            }
        }
    }
    stages.push_back({moment.back(1)});
    stages.push_back({moment});
    return stages;
}

/// After a snapshot, the probe copies its pages again. That pays after a very long way, or near its end.
bool paysAtDistance(std::chrono::nanoseconds way, std::uint64_t bytes, std::uint64_t passedCalls,
                    std::uint64_t callsLeft) {
    constexpr std::chrono::nanoseconds kCopyPerByte(1);
    const int copies = passedCalls >= 3 * callsLeft ? 1 : 8;
    return way > copies * std::int64_t(bytes) * kCopyPerByte;
}

/// For telling whether threads spin, after a way that has taken so long.
std::chrono::nanoseconds patienceAfter(std::chrono::nanoseconds way) {
    return std::min<std::chrono::nanoseconds>(way / 2, std::chrono::milliseconds(40));
}

bool holdsStop(const trace::CheckpointSlot& slot, std::uint64_t stop) {
    return slot.state.load() == trace::CheckpointSlot::State::Ready && slot.info.stop == stop &&
           slot.info.afterAssignment != 0;
}

/// Probes start before a region with OpenMP tasks if they can. The checkpoints that fill gaps serve only in
/// place of the live ones inside it, and have the heap of the root from which they descend.
std::vector<Root> withoutLastResorts(const std::vector<Root>& all, bool alone) {
    std::vector<Root> roots;
    bool hasLeftOut = false;
    for (const Root& one : all) {
        if (!alone && !trace::isHistory(one.info)) {
            if (hasLeftOut) {
                roots.push_back({one.slot, one.info, one.firstSegment, roots.back().lineage});
            }
            continue;
        }
        hasLeftOut =
            trace::isLastResort(one.info) && !roots.empty() && !trace::isLastResort(roots.back().info);
        if (!hasLeftOut) {
            roots.push_back(one);
        }
    }
    return roots;
}

} // namespace

Replays::OneThread::OneThread(Replays& replays) : m_replays(replays) {
    STOPLINE_ASSERT(!replays.m_followsOneThread, "such searches are not nested");
    replays.m_followsOneThread = true;
}

Replays::OneThread::~OneThread() {
    m_replays.m_followsOneThread = false;
    m_replays.m_idle.reset();
    m_replays.m_snapshots.remove_if([](const Snapshot& one) { return one.isForOneThread; });
}

void Replays::refresh() {
    m_roots.clear();
    m_shortcuts.clear();
    const bool alone = !m_inquiry.control.descendsFromLive(); // MPI allocates nothing in any of its processes
    for (trace::CheckpointSlot& slot : m_inquiry.control.slots) {
        const trace::CheckpointInfo& info = slot.info;
        if (slot.state.load() != trace::CheckpointSlot::State::Ready ||
            info.kind == trace::CheckpointKind::AtStop) {
            continue;
        }
        const std::uint64_t first =
            info.position.calls + (info.kind == trace::CheckpointKind::BeforeCall ? 1 : 0);
        if (alone || trace::isHistory(info) || (info.replayed == trace::kFillsGap && info.inexact == 0)) {
            m_roots.push_back({&slot, info, first, alone ? 1 : first + 1});
        }
        if (!alone && !trace::isHistory(info) && info.inexact == 0 && slot.lineage != 0) {
            m_shortcuts.push_back({&slot, info, first, slot.lineage});
        }
    }
    std::ranges::sort(m_shortcuts, std::greater(), &Root::firstSegment);
    std::ranges::sort(
        m_roots, {}, [](const Root& root) { return std::pair(root.firstSegment, root.info.position.calls); });
    m_roots = withoutLastResorts(m_roots, alone);
    if (m_roots.empty()) {
        throw SearchError("has no checkpoints (raise --log-size or --checkpoint-memory)");
    }
    m_snapshots.remove_if([](const Snapshot& one) { return process::hasEnded(one.slot->pid.load()); });
    std::erase_if(m_assignments, [](const auto& one) { return !holdsStop(*one.second.slot, one.first); });
}

bool Replays::addAssignment(const Mark& moment, const Probe& probe, std::uint64_t stop) {
    m_idle.reset();
    for (trace::CheckpointSlot& slot : m_inquiry.control.slots) {
        if (holdsStop(slot, stop) && !m_assignments.contains(stop)) {
            m_assignments[stop] = {
                moment, rootOf(moment.calls).lineage, probe.registers(), {std::shared_ptr<void>(), &slot}};
            m_snapshots.remove_if([&](const Snapshot& one) { return moment.leadsTo(one.moment); });
        }
    }
    return m_assignments.contains(stop);
}

std::vector<Mark> Replays::assignments() const {
    std::vector<Mark> moments;
    std::ranges::transform(m_assignments, std::back_inserter(moments),
                           [](const auto& one) { return one.second.moment; });
    return moments;
}

const Root& Replays::rootOf(std::uint64_t segment) const {
    STOPLINE_ASSERT(!m_roots.empty(), "refresh() precedes each query");
    const auto later = std::ranges::upper_bound(m_roots, segment, {}, &Root::firstSegment);
    if (later == m_roots.begin()) {
        throw SearchError("has no history before event " + std::to_string(later->info.event) +
                          historyAdvice(m_inquiry.control));
    }
    return *std::prev(later);
}

std::unique_ptr<Probe> Replays::startBefore(const Mark& moment, Mark& start) {
    const Root& root = rootOf(moment.calls);
    start = {root.firstSegment};
    auto best = m_snapshots.end();
    for (auto one = m_snapshots.begin(); one != m_snapshots.end(); ++one) {
        if (one->lineage == root.lineage && one->moment.leadsTo(moment) && start.leadsTo(one->moment)) {
            start = one->moment;
            best = one;
        }
    }
    if (auto idle = std::move(m_idle);
        idle && m_idleAt.calls == moment.calls && m_idleAt.leadsTo(moment) && start.leadsTo(m_idleAt)) {
        start = m_idleAt;
        return idle;
    }
    for (const auto& [stop, one] : m_assignments) {
        if (one.moment.leadsTo(moment) && start.leadsTo(one.moment)) {
            start = one.moment;
            return startAt(one);
        }
    }
    if (auto probe = takeShortcut(root, moment, start)) {
        return probe;
    }
    if (best != m_snapshots.end()) {
        touch(best);
        return startAt(*best);
    }
    return startAt(root);
}

std::unique_ptr<Probe> Replays::startAt(const Snapshot& snapshot) {
    auto probe = std::make_unique<Probe>(m_inquiry, *snapshot.slot, snapshot.inWorker);
    snapshot.inWorker ? probe->returnToWorker(snapshot.registers) : probe->returnTo(snapshot.registers);
    return probe;
}

void Replays::park(std::unique_ptr<Probe> probe, const Mark& moment) {
    if (m_reuses && m_assignments.empty() &&
        (moment.hops.empty() || moment.hops.back().trigger.kind <= Trigger::Kind::Write) &&
        companyOf(*probe, moment, {}) != Company::Works) {
        m_inquiry.sawThreads = m_inquiry.sawThreads || probe->tracee().hasThreads();
        m_idle = std::move(probe);
        m_idleAt = moment;
    }
}

std::set<std::uint64_t> Replays::quickPlacesBefore(const Mark& moment) const {
    constexpr std::chrono::milliseconds kLongWay(30);
    std::set<std::uint64_t> distances;
    for (const Snapshot& one : m_snapshots) {
        if (one.moment.calls == moment.calls &&
            (one.moment.endsWith(Trigger::Kind::Write) || one.cost > kLongWay) &&
            one.moment.leadsTo(moment)) {
            distances.insert(moment.length() - one.moment.length());
        }
    }
    return distances;
}

/// A later step back will need the starts of the segments before it, which took longest to reach.
void Replays::touch(std::list<Snapshot>::iterator used) {
    constexpr std::size_t kMostStarts = 4;
    std::vector<std::list<Snapshot>::iterator> starts;
    for (auto one = m_snapshots.begin(); one != m_snapshots.end(); ++one) {
        if (one->moment.hops.empty() && one->lineage == used->lineage && one->moment.leadsTo(used->moment)) {
            starts.push_back(one);
        }
    }
    std::ranges::sort(starts, {}, [](const auto& one) { return one->moment.calls; });
    for (const auto one : std::span(starts).last(std::min(starts.size(), kMostStarts))) {
        m_snapshots.splice(m_snapshots.begin(), m_snapshots, one);
    }
    m_snapshots.splice(m_snapshots.begin(), m_snapshots, used);
}

std::set<std::uint64_t> Replays::quickSegments(const Root& root) const {
    const std::vector<std::uint64_t> shortcuts = shortcutsFrom(root);
    std::set<std::uint64_t> segments(shortcuts.begin(), shortcuts.end());
    for (const Snapshot& one : m_snapshots) {
        if (one.moment.hops.empty() && one.lineage == root.lineage && one.moment.calls > root.firstSegment &&
            &rootOf(one.moment.calls) == &root) {
            segments.insert(one.moment.calls);
        }
    }
    return segments;
}

/// The verifier must replay everything itself.
std::vector<std::uint64_t> Replays::shortcutsFrom(const Root& root) const {
    std::vector<std::uint64_t> segments;
    for (const Root& one : m_shortcuts) {
        if (m_inquiry.order.verifier == 0 && one.lineage == root.slot->lineage &&
            one.info.assignments == root.info.assignments && one.firstSegment > root.firstSegment &&
            &rootOf(one.firstSegment) == &root) {
            segments.push_back(one.firstSegment);
        }
    }
    return segments;
}

std::unique_ptr<Probe> Replays::takeShortcut(const Root& root, const Mark& moment, Mark& start) {
    for (const std::uint64_t segment : shortcutsFrom(root)) {
        if (segment <= start.calls || segment > moment.calls) {
            continue;
        }
        const auto shortcut = std::ranges::find_if(m_shortcuts, [&](const Root& one) {
            return one.firstSegment == segment && one.lineage == root.slot->lineage;
        });
        // The agent ends these checkpoints first when it needs room, and reuses their slots.
        const auto isIntact = [&shortcut] {
            const trace::CheckpointSlot& slot = *shortcut->slot;
            return slot.state.load() == trace::CheckpointSlot::State::Ready &&
                   slot.lineage == shortcut->lineage && slot.info.time == shortcut->info.time &&
                   !process::hasEnded(slot.pid.load());
        };
        try {
            // In a shadow, threads that work beside the calls can have got further than in a probe.
            // A probe traces the lines of Python and a shadow does not, so their heaps differ.
            if (auto probe = isIntact() ? startAt(*shortcut) : nullptr;
                probe && !runsPython(probe->memory()) && beginsAlone(*probe)) {
                start = {segment};
                return probe;
            }
        } catch (const SearchError&) {
            if (isIntact()) {
                throw;
            }
        }
        m_shortcuts.erase(shortcut);
    }
    return nullptr;
}

std::unique_ptr<Probe> Replays::startAt(const Root& checkpoint) {
    auto probe = std::make_unique<Probe>(m_inquiry, *checkpoint.slot);
    if (probe->replay().calls.load() != checkpoint.info.position.calls) {
        throw SearchError("has replaced a checkpoint during the search; pause the job first");
    }

    probe->replay().probe.afterCalls = checkpoint.firstSegment;
    if (probe->run({}).kind != Trap::Kind::Library ||
        probe->replay().probe.trap != trace::ProbeTrap::AfterCall) {
        probe->fail();
    }
    return probe;
}

bool Replays::trimSnapshots(std::uint64_t bytes) {
    constexpr std::size_t kMostSnapshots = 12;
    if (m_snapshots.size() > kMostSnapshots) {
        m_snapshots.erase(std::ranges::min_element(std::prev(m_snapshots.end(), kMostSnapshots / 2),
                                                   m_snapshots.end(), {}, &Snapshot::cost));
    }
    m_snapshots.remove_if([&, used = std::uint64_t{0}](const Snapshot& one) mutable {
        return (used += one.slot->info.bytes) > bytes;
    });
    return !m_snapshots.empty();
}

/// Without any snapshot a search would replay from a checkpoint dozens of times, so one may exceed the
/// budget. Those of the verifier would outlive it when it is killed.
bool Replays::canAfford(Probe& probe) const {
    return m_inquiry.order.verifier == 0 &&
           process::ProcessUse::of(probe.tracee().pid()).privateBytes <=
               std::max(m_inquiry.control.spareBytes.load(), m_inquiry.control.searchBytes.load());
}

Replays::Company Replays::companyOf(Probe& probe, const Mark& moment, Clock::duration patience) const {
    Tracee& tracee = probe.tracee();
    if (!tracee.hasThreads()) {
        tracee.adoptThreads(); // a new one may not have had its first stop
    }
    if (!tracee.hasThreads() || (moment.hops.empty() && beginsAlone(probe))) {
        return Company::Rests;
    }
    if (m_threadsRefuse || countsInAllThreads(moment) || moment.endsWith(Trigger::Kind::Thread)) {
        return Company::Works;
    }
    if (m_followsOneThread && !moment.hops.empty()) {
        // The library of an image may lack the gate that holds a worker.
        const bool canReturn = !tracee.followsWorker() || m_inquiry.control.fromImages == 0;
        return canReturn && canCaptureThreads(probe) ? Company::IsIgnored : Company::Works;
    }
    const bool rests = patience == Clock::duration() ? othersSleep(probe) : othersRest(probe, patience);
    if (!rests || (moment.hops.empty() && othersMayAwaitSegment(probe))) {
        return Company::Works;
    }
    return Company::Rests;
}

bool Replays::keep(Probe& probe, const Mark& moment, Clock::time_point since, Company company) {
    if (company == Company::Works || !canAfford(probe) || moment.endsWith(Trigger::Kind::End) ||
        moment.endsWith(Trigger::Kind::Output) || moment.endsWith(Trigger::Kind::Exception)) {
        return false;
    }
    const auto slot = probe.snapshot();
    if (slot) {
        STOPLINE_LOG("snapshot at ", moment.text());
        m_snapshots.push_front({moment, rootOf(moment.calls).lineage, probe.registers(), slot, false,
                                Clock::now() - since, company == Company::IsIgnored,
                                probe.tracee().followsWorker()});
        trimSnapshots(std::max(m_inquiry.control.spareBytes.load(), slot->info.bytes));
    }
    m_threadsRefuse = m_threadsRefuse || (!slot && probe.tracee().hasThreads());
    return slot != nullptr;
}

std::unique_ptr<Probe> Replays::reach(const Mark& moment) {
    if (moment.build != searchedBuild) {
        throw SearchError("has found that place in another build; search again");
    }
    for (const Hop& hop : moment.hops) {
        if (hop.trigger.lineage != 0 && hop.trigger.lineage != rootOf(moment.calls).lineage) {
            throw SearchError("no longer has the checkpoint from which that place was found");
        }
    }
    auto begin = Clock::now();
    Mark at;
    const bool onlyForks = !m_idle;
    auto probe = startBefore(moment, at);
    STOPLINE_ASSERT(at.leadsTo(moment), "a probe starts on the way to its destination");
    STOPLINE_LOG("probe ", probe->tracee().pid(), " goes from ", at.text(), " to ", moment.text());
    if (onlyForks) {
        m_forkTime = Clock::now() - begin;
    }
    constexpr std::uint64_t kLargeRank = 32 << 20;
    const auto bytes = [&probe] { return process::ProcessUse::of(probe->tracee().pid()).privateBytes; };
    const auto worthKeeping = 2 * m_forkTime + std::chrono::milliseconds(2);
    const bool isLarge =
        at.calls < moment.calls && std::max(bytes(), m_roots.back().info.bytes) >= kLargeRank;
    bool hasPassedWork = false;
    std::uint64_t firstSegment = at.calls;
    begin = Clock::now();
    for (const auto& [stage, use] : stagesTo(moment, isLarge)) {
        if (at == stage || !at.leadsTo(stage)) {
            continue;
        }
        const auto stageBegin = Clock::now();
        if (m_escort) {
            m_escort(*probe, at, stage);
        } else {
            Walk(*probe, Position::on(at), stage).next();
        }
        if (probe->replay().ended.load() == trace::PastEnd::Gap) {
            probe->fail();
        }
        const bool isOneSegment = std::exchange(at, stage).calls + 1 == stage.calls;
        const auto way = Clock::now() - begin;
        bool pays = way > worthKeeping;
        if (pays && use == Stage::Use::Distant) {
            pays = paysAtDistance(way, bytes(), at.calls - firstSegment, moment.calls - at.calls);
        } else if (pays && use == Stage::Use::AfterWork) {
            pays = isOneSegment && 4 * (stageBegin - begin) < way && !std::exchange(hasPassedWork, true);
        }
        if (pays && keep(*probe, at, begin, companyOf(*probe, at, patienceAfter(way)))) {
            probe = startBefore(moment, at);
            firstSegment = at.calls;
            begin = Clock::now();
        }
    }
    STOPLINE_ASSERT(at == moment, "the last stage is the destination");
    m_reached = Clock::now();
    return probe;
}

bool Replays::isWorthKeeping(Probe& probe, const Hit& hit, int forksApart) const {
    return Clock::now() - m_reached >= forksApart * m_forkTime && !hit.skimmed && !hit.inCall &&
           hit.threadPc == 0 && m_inquiry.control.interval != 0 &&
           m_inquiry.control.refusal.load() <= trace::DataLimit::Budget && canAfford(probe);
}

bool Replays::keepAtHit(Probe& probe, const Hit& hit, Clock::duration patience, bool onTheWay) {
    const Company company = companyOf(probe, hit.position.at, patience);
    // A thread that works may just have hit one of the patches.
    if (company == Company::Works ||
        (company == Company::IsIgnored && probe.tracee().patches().has(hit.trigger.address))) {
        m_reached = Clock::now(); // the next hits need not ask again
        return false;
    }
    probe.tracee().patches().removeAll();
    if (onTheWay) {
        m_snapshots.remove_if([seen = 0](const Snapshot& one) mutable { return one.onTheWay && ++seen > 1; });
    }
    if (keep(probe, hit.position.at, m_reached, company)) {
        m_snapshots.front().onTheWay = onTheWay;
    }
    return true;
}

bool Replays::keepForLater(Probe& probe, const Hit& hit) {
    constexpr int kForksApart = 4;
    return isWorthKeeping(probe, hit, kForksApart) &&
           keepAtHit(probe, hit, patienceAfter(Clock::now() - m_reached), false);
}

std::vector<Mark> Replays::waypoints(const Mark& from, const Mark& to) const {
    constexpr std::uint64_t kLastPart = 8;
    const std::uint64_t calls = to.calls - from.calls;
    if (calls < kLastPart) {
        return {to};
    }
    return {{to.calls - calls / 2}, {to.calls - calls / kLastPart}, to};
}

std::unique_ptr<Probe> Replays::passWaypoint(std::unique_ptr<Probe> probe, const Mark& moment) {
    constexpr int kForksApart = 60;
    if (m_assignments.empty() && isWorthKeeping(*probe, {}, kForksApart) && beginsAlone(*probe) &&
        keep(*probe, moment, m_reached, companyOf(*probe, moment, {}))) {
        probe.reset();
        probe = reach(moment);
        probe->tracee().awaitRestoredThreads();
    }
    return probe;
}

bool Replays::retire(std::unique_ptr<Probe> probe, const Mark& moment) {
    constexpr int kForksApart = 4;
    const Clock::duration way = Clock::now() - m_reached;
    return m_assignments.empty() && isWorthKeeping(*probe, {}, kForksApart) &&
           keep(*probe, moment, m_reached, companyOf(*probe, moment, patienceAfter(way)));
}

bool Replays::keepOnTheWay(Probe& probe, const Hit& hit) {
    constexpr int kForksApart = 20;
    return isWorthKeeping(probe, hit, kForksApart) && keepAtHit(probe, hit, {}, true);
}

} // namespace stopline::seek
