#include "replay/seeker/mechanisms/probe/walk.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/seeker/mechanisms/flow/instruction.h"

#include <algorithm>
#include <utility>

namespace stopline::seek {

using trace::ProbeTrap;

namespace {

/// Compilers make that of a loop whose test never changes.
bool jumpsToItself(const Probe& probe, Address address) {
    const auto instruction =
        flow::Decoder().decode(probe.memory().read(address, processor::kLongestInstruction), address);
    return instruction && instruction->target() == address;
}

} // namespace

Mark Position::onTo(const Mark& destination) const {
    if (at.calls != destination.calls) {
        return destination;
    }
    Mark moment = at;
    for (const Hop& hop : destination.after(passed)) {
        moment = moment.then(hop.trigger, hop.count);
    }
    return moment;
}

Mark inThread(std::uint64_t segment, Address thread) {
    return Mark{segment}.then({Trigger::Kind::Thread, thread});
}

bool changesThread(const Mark& moment) {
    return std::ranges::any_of(moment.hops,
                               [](const Hop& hop) { return hop.trigger.kind >= Trigger::Kind::Thread; });
}

Walk::Walk(Probe& probe, Position from, const Mark& to, Observed observed)
    : m_probe(probe), m_base(std::move(from)), m_segment(to.calls), m_changesThread(changesThread(to)),
      m_observed(std::move(observed)) {
    STOPLINE_ASSERT(m_base.at.calls == m_base.passed.calls, "both moments of a position lie in one segment");
    STOPLINE_ASSERT(std::ranges::count(to.hops, 0U, &Hop::count) == 0, "every hop moves");
    std::ranges::copy(to.after(m_base.passed), std::back_inserter(m_hops));
    // One register is for the hops, and one for the kernel's counter.
    if (!m_observed.onlyPatches &&
        m_observed.code.size() + m_observed.others.size() <= processor::kDebugRegisters - 2) {
        std::ranges::transform(m_observed.code, std::back_inserter(m_observed.others), Trigger::code);
        m_observed.code.clear();
    }
    if (const std::vector<Hop>& hops = m_base.at.hops;
        !hops.empty() && hops.front().trigger.kind == Trigger::Kind::Thread) {
        m_observed.thread = hops.front().trigger.address;
    } else if (hops.empty() && !inSegment()) {
        m_base.at = startOf(m_base.at.calls);
    }
    if (concernsOthers()) {
        probe.settleThreads();
    }
    probe.tracee().patches().insert(m_observed.code);
    if (const Trigger here = Trigger::code(probe.registers().pc()); observes(here) && !arrived()) {
        m_hits.push_back({here, m_base});
    }
}

bool Walk::observes(const Trigger& trigger) const {
    return std::ranges::count(m_observed.others, trigger) != 0 ||
           (trigger.kind == Trigger::Kind::Code && m_observed.everyInstruction) ||
           (trigger.kind == Trigger::Kind::Code &&
            std::ranges::binary_search(m_observed.code, trigger.address) &&
            !m_ignoredCode.contains(trigger.address) &&
            std::ranges::count(m_probe.tracee().sharedCode(), trigger.address) == 0);
}

bool Walk::concernsOthers() const {
    const auto isShared = [](const Trigger& one) {
        return one.kind == Trigger::Kind::Write || one.kind == Trigger::Kind::Exception;
    };
    return m_observed.thread != 0 || m_observed.othersCode != 0 || (inSegment() && m_changesThread) ||
           std::ranges::any_of(m_observed.others, isShared);
}

bool Walk::lacksThread() const {
    return !inSegment() && m_observed.thread != 0 && m_observed.thread != m_probe.registers().threadPointer();
}

Mark Walk::startOf(std::uint64_t segment) const {
    return m_observed.thread != 0 ? inThread(segment, m_observed.thread) : Mark{segment};
}

void Walk::ignore(const Trigger& trigger) {
    std::erase(m_observed.others, trigger);
    m_ignoredCode.insert(trigger.address);
    m_probe.tracee().patches().setActive(trigger.address, false);
}

std::optional<Hit> Walk::next() {
    while (m_hits.empty() && !arrived()) {
        advance();
    }
    if (m_hits.empty()) {
        return std::nullopt;
    }
    Hit hit = std::move(m_hits.front());
    m_hits.pop_front();
    return hit;
}

Resumption Walk::plan() const {
    Resumption how;
    const auto add = [&how](const Trigger& trigger) {
        if (trigger.kind == Trigger::Kind::Output) {
            how.systemCalls = true;
        } else if (trigger.kind == Trigger::Kind::Exception) {
            how.exceptions |= std::uint32_t(trigger.size);
        } else if (trigger.kind != Trigger::Kind::End && std::ranges::count(how.hardware, trigger) == 0) {
            how.hardware.push_back(trigger);
        }
    };
    std::ranges::for_each(m_observed.others, add);
    how.othersCode = m_observed.othersCode;
    how.othersExceptions = how.exceptions;
    how.oneInstruction = m_observed.everyInstruction;
    // On the way to a segment, the calls may pass from thread to thread, and their threads may end.
    how.anyThread = !inSegment() && m_observed.code.empty() && m_observed.others.empty() &&
                    m_observed.othersCode == 0 && !m_observed.everyInstruction;
    how.passesCrashes = !inSegment();
    if (lacksThread()) {
        how.follow = m_observed.thread;
        return how;
    }
    if (inSegment()) {
        const Trigger& goal = m_hops.front().trigger;
        how.awaitsEnd = goal.kind == Trigger::Kind::End;
        if (goal.kind == Trigger::Kind::Thread) {
            how.follow = goal.address;
        } else {
            add(sharedGoal().value_or(goal));
        }
        if (how.follow != 0 || sharedGoal()) {
            return how; // the kernel counts for one thread
        }
    }
    planCounting(how);
    return how;
}

void Walk::planCounting(Resumption& how) const {
    constexpr std::uint64_t kStreak = 32;
    constexpr std::uint64_t kStreakForStub = 4;
    constexpr std::uint64_t kWorthStub = 500;
    constexpr std::uint64_t kMostCounted = 50'000; // between two progress reports, as the next one
    constexpr std::uint64_t kMostFiltered = 10'000'000;
    constexpr std::uint64_t kSkid = 4; // the counter's signal may come late
    const Trigger& hot = m_streak.trigger;
    const std::uint64_t left = isGoal(hot) ? m_hops.front().count : UINT64_MAX;
    if (m_streak.count == 0 || left <= kStreak || hot.kind > Trigger::Kind::Write) {
        return;
    }
    const bool skims = observes(hot) ? m_observed.skims : isGoal(hot);
    const std::uint64_t total = m_totals.at(hot);
    const std::uint64_t most = std::min(left - kSkid, 16 * total); // the caller may need far less than all
    if (skims && m_streak.count >= kStreak) {
        how.counted = {hot, std::min(most, kMostCounted)};
    }
    if (hot.kind != Trigger::Kind::Code || total < kWorthStub || m_observed.servesTrap) {
        return;
    }
    FilteredHits hits{hot.address, std::min(most, kMostFiltered)};
    const auto filter = m_observed.filters.find(hot.address);
    const bool filters = filter != m_observed.filters.end() && !filter->second.forMachineCode().isMissing();
    if (filters) {
        hits.stops = filter->second;
        hits.allThreads = how.othersCode == hot.address;
    }
    // The way to the destination can lead through the same loop.
    if (const Hop goal = inSegment() ? m_hops.front() : Hop();
        filters && m_streak.count < kStreakForStub && goal.count > kWorthStub &&
        goal.trigger.kind == Trigger::Kind::Code && goal.trigger != hot && !observes(goal.trigger)) {
        hits.beside = {goal.trigger, goal.count - kSkid};
    }
    if (hits.beside.count != 0 || ((filters || skims) && m_streak.count >= kStreakForStub)) {
        how.filtered = std::move(hits);
    }
}

/// A patch takes two stops for each hit, and a debug register one.
void Walk::promoteHotCode() {
    constexpr std::uint64_t kHot = 8;
    if (!m_observed.onlyPatches && m_streak.count >= kHot &&
        m_observed.others.size() < processor::kDebugRegisters - 2 &&
        m_probe.tracee().patches().isActive(m_streak.trigger.address)) {
        ignore(m_streak.trigger);
        m_observed.others.push_back(m_streak.trigger);
    }
}

void Walk::advance() {
    STOPLINE_ASSERT(m_base.passed.calls <= m_segment && !arrived(), "a walk never passes its destination");
    promoteHotCode();
    trace::ReplayControl& replay = m_probe.replay();
    Resumption how = plan();
    const bool standsAtHit = std::exchange(m_standsAtHit, false);
    if (isWorthLogging(how)) {
        if (standsAtHit && advanceInCopy(how)) {
            return;
        }
        how.counted.reset(); // the next hit leads into the copy again
    }
    m_probe.holdCallsForThreads(concernsOthers());
    if (inSegment() && (how.counted || how.filtered)) { // a long hop is the only measure inside a segment
        const auto passed = double(m_base.passed.length());
        m_probe.inquiry().coverage.add(double(m_segment),
                                       double(m_segment) + passed / (passed + double(m_hops.front().count)));
    }
    replay.probe.afterCalls = m_segment;
    replay.probe.beforeCall =
        (how.counted || how.filtered ? m_base.passed.calls : m_segment) + 1; // counts end with their segment
    const std::optional<Trigger> shared = sharedGoal();
    const std::string old = shared ? m_probe.memory().read(shared->address, shared->size) : std::string();
    const Address before = m_probe.registers().pc();
    const Trap trap = how.follow == m_probe.registers().threadPointer()
                          ? Trap{Trap::Kind::Followed}
                          : m_probe.run(how, !m_observed.servesTrap);
    passGoal(trap.countedBeside);
    if (trap.counted > 0) {
        occurred({m_streak.trigger}, trap.counted);
        for (Hit& hit : m_hits) {
            hit.skimmed = true;
            hit.times = trap.counted;
        }
    }
    for (const auto& [thread, times] : trap.othersCounted) {
        if (times != 0) {
            m_hits.push_back(
                {Trigger::code(how.othersCode), m_base, false, how.othersCode, true, thread, times});
        }
    }
    if (const std::uint64_t calls = replay.calls.load(); calls != m_base.passed.calls && calls < m_segment) {
        rebase({calls});
        m_base.at = startOf(calls);
        m_streak.count = 0;
    }
    if (trap.kind == Trap::Kind::Library) {
        if (!m_observed.servesTrap || !m_observed.servesTrap()) {
            onLibraryTrap();
        }
    } else if (trap.kind == Trap::Kind::Failure) {
        if (!inSegment() && m_observed.thread == 0 && m_probe.tracee().passToMainThread()) {
            rebase({m_base.passed.calls});
        } else if (inSegment() || m_observed.thread == 0 || !m_probe.tracee().awaitSuccessor()) {
            onSegmentEnd();
        }
    } else if (trap.kind == Trap::Kind::Followed) {
        if (inSegment()) {
            occurred({m_hops.front().trigger}, 1);
        }
    } else if (trap.kind == Trap::Kind::Exception ||
               (trap.kind == Trap::Kind::OtherThread && how.othersExceptions != 0 && trap.written.empty())) {
        onException(trap);
    } else if (shared && std::ranges::count(trap.written, *shared) != 0) {
        onSharedWrite(trap, old);
    } else if (const bool thread = trap.kind == Trap::Kind::OtherThread;
               thread || replay.inCall.load() != 0) {
        for (const Trigger& trigger : trap.written) {
            if (trigger.kind == Trigger::Kind::Code ? trigger.address == m_observed.othersCode
                                                    : observes(trigger)) {
                m_hits.push_back({trigger, thread ? m_base : Position::on(Mark::endOf(m_base.at.calls)),
                                  !thread, thread ? trap.pc : 0, false, trap.thread});
            }
        }
    } else if (trap.kind == Trap::Kind::Arrival && !lacksThread()) {
        std::vector<Trigger> triggers = trap.written;
        // A rep prefix repeats within one visit.
        if (!how.oneInstruction || trap.pc != before || jumpsToItself(m_probe, trap.pc)) {
            triggers.push_back(Trigger::code(trap.pc));
        }
        occurred(triggers, 1);
        m_standsAtHit = m_streak.count != 0 && std::ranges::count(triggers, m_streak.trigger) != 0;
    } else if (const auto call = m_probe.registers().systemCall();
               trap.kind == Trap::Kind::CallEntry && (call == SYS_write || call == SYS_writev)) {
        occurred({{Trigger::Kind::Output, m_probe.registers().argument(0), 0, 0}}, 1);
    }
}

/// m_counts still hold, so `at` stays.
void Walk::passGoal(std::uint64_t times) {
    if (times > 0) {
        STOPLINE_ASSERT(times < m_hops.front().count, "the last occurrence of a hop is a stop");
        m_hops.front().count -= times;
        m_base.passed = m_base.passed.then(m_hops.front().trigger, times);
    }
}

bool Walk::isWorthLogging(const Resumption& how) const {
    constexpr std::uint64_t kWorthCopy = 200;
    const Trigger& hot = m_streak.trigger;
    if (m_streak.count == 0 || m_totals.at(hot) < kWorthCopy || !m_log.paysOff() || m_observed.servesTrap ||
        how.oneInstruction || how.systemCalls || how.exceptions != 0 || how.othersCode != 0 ||
        how.follow != 0 || sharedGoal() || (isGoal(hot) && m_hops.front().count < kWorthCopy)) {
        return false;
    }
    if (hot.kind == Trigger::Kind::Code) {
        return m_observed.samples.contains(hot.address);
    }
    return observes(hot) ? m_observed.skims || m_observed.onLogged : isGoal(hot);
}

bool Walk::advanceInCopy(const Resumption& how) {
    const Trigger hot = m_streak.trigger;
    LoggedTriggers logged;
    if (hot.kind == Trigger::Kind::Write) {
        logged.write = hot;
    } else {
        logged.samples = m_observed.samples;
    }
    std::ranges::copy_if(how.hardware, std::back_inserter(logged.otherWrites), [&hot](const Trigger& one) {
        return one.kind == Trigger::Kind::Write && one != hot;
    });
    if (const Trigger goal = inSegment() ? m_hops.front().trigger : Trigger();
        inSegment() && (goal == hot || (goal.kind == Trigger::Kind::Code &&
                                        (logged.samples.contains(goal.address) || !observes(goal))))) {
        logged.goal = goal;
    }
    const auto run = m_log.run(logged, logged.goal ? m_hops.front().count - 1 : 0,
                               [this](Address pc) { return observes(Trigger::code(pc)); });
    if (!run) {
        return false;
    }
    onLogged(run->hits, hot, logged.goal);
    if (run->hasMoved) {
        const Trigger here = Trigger::code(m_probe.registers().pc());
        occurred({here}, 1);
        m_standsAtHit = m_streak.trigger == here;
    }
    return run->hasMoved;
}

void Walk::onLogged(std::span<const LoggedHit> hits, const Trigger& hot, const std::optional<Trigger>& goal) {
    const auto isOf = [](const Trigger& trigger, const LoggedHit& hit) {
        return trigger.kind == Trigger::Kind::Write ? hit.isWrite() : hit.place == trigger.address;
    };
    const auto countIn = [&isOf](std::span<const LoggedHit> some, const std::optional<Trigger>& trigger) {
        return trigger ? std::uint64_t(std::ranges::count_if(
                             some, [&](const auto& one) { return isOf(*trigger, one); }))
                       : 0;
    };
    if (m_observed.onLogged && observes(hot)) {
        m_observed.onLogged(hits);
        for (const auto& sample : m_observed.samples) {
            m_counts[Trigger::code(sample.first)] += countIn(hits, Trigger::code(sample.first));
        }
        m_counts[hot] += hot.kind == Trigger::Kind::Write ? countIn(hits, hot) : 0;
        passGoal(countIn(hits, goal));
        return;
    }
    const auto last =
        std::find_if(hits.rbegin(), hits.rend(), [&](const auto& one) { return isOf(hot, one); });
    const std::span<const LoggedHit> upToLast(hits.begin(), last.base());
    passGoal(goal != hot ? countIn(upToLast, goal) : 0);
    if (const std::uint64_t times = countIn(upToLast, hot); times > 0) {
        occurred({hot}, times);
        for (Hit& hit : m_hits) {
            hit.skimmed = true;
            hit.times = times;
        }
    }
    passGoal(countIn(hits.subspan(upToLast.size()), goal));
}

std::optional<Trigger> Walk::sharedGoal() const {
    const Trigger goal = inSegment() && !m_hops.empty() ? m_hops.front().trigger : Trigger();
    if (goal.kind != Trigger::Kind::SharedWrite && goal.kind != Trigger::Kind::Store) {
        return std::nullopt;
    }
    return Trigger{Trigger::Kind::Write, goal.address, goal.size, goal.lineage};
}

void Walk::onSharedWrite(const Trap& trap, const std::string& old) {
    const Trigger goal = m_hops.front().trigger;
    if (trap.kind == Trap::Kind::OtherThread) {
        m_probe.tracee().followOther();
    }
    std::vector<Trigger> triggers{goal};
    // A watchpoint fires after its instruction, so the store is taken back. Racing threads can make another
    // instruction the writer.
    if (goal.kind == Trigger::Kind::SharedWrite) {
        triggers.insert(triggers.end(), trap.written.begin(), trap.written.end());
    } else if (trap.pc - goal.instruction <= processor::kLongestInstruction &&
               m_probe.memory().write(goal.address, old)) {
        m_probe.tracee().jumpTo(goal.instruction);
    }
    occurred(triggers, 1);
}

void Walk::onException(const Trap& trap) {
    const auto observed = std::ranges::find(m_observed.others, Trigger::Kind::Exception, &Trigger::kind);
    if (trap.kind == Trap::Kind::OtherThread) {
        m_hits.push_back({*observed, m_base, false, trap.pc, false, trap.thread});
    } else if (observed != m_observed.others.end()) {
        occurred({*observed}, 1);
    } else if (!m_hops.empty()) {
        occurred({m_hops.front().trigger}, 1);
    }
}

void Walk::onLibraryTrap() {
    const trace::ReplayControl& replay = m_probe.replay();
    m_streak.count = 0;
    // A call that cannot be replayed is followed by a checkpoint, which takes over from here.
    const bool gapEnds =
        replay.ended.load() == trace::PastEnd::Gap && replay.calls.load() + 1 == m_segment && m_hops.empty();
    if (replay.probe.trap == ProbeTrap::AfterCall || gapEnds) {
        rebase({m_segment});
        if (concernsOthers()) {
            m_probe.settleThreads();
        }
    } else if (replay.ended.load() > trace::PastEnd::Present) {
        m_probe.fail();
    } else if (replay.probe.trap != ProbeTrap::BeforeCall || inSegment()) {
        onSegmentEnd();
    }
}

void Walk::onSegmentEnd() {
    const Trigger end{Trigger::Kind::End, 0, 0, 0};
    if (!isGoal(end)) {
        m_probe.fail();
    }
    if (const Inquiry& inquiry = m_probe.inquiry();
        inquiry.checkEnd && m_segment == inquiry.context.end.calls && !m_observed.servesTrap) {
        inquiry.checkEnd(m_probe);
    }
    occurred({end}, 1);
}

/// The triggers have occurred at the same instant.
void Walk::occurred(const std::vector<Trigger>& triggers, std::uint64_t times) {
    const auto goal = std::ranges::find_if(triggers, [this](const Trigger& one) { return isGoal(one); });
    const std::size_t first = m_hits.size();
    // A mark without a thread would count in the worker that has made the last call.
    if (!inSegment() && m_base.at.hops.empty() && m_probe.trust().workerCalled != 0 &&
        !m_probe.tracee().followsWorker()) {
        m_base.at = inThread(m_base.at.calls, m_probe.registers().threadPointer());
    }
    for (const Trigger& trigger : triggers) {
        const bool seen = observes(trigger);
        if (seen) {
            m_hits.push_back({trigger, {m_base.at.then(trigger, m_counts[trigger] += times), m_base.passed}});
        }
        if (seen || isGoal(trigger)) {
            m_streak = {trigger, (m_streak.trigger == trigger ? m_streak.count : 0) + times};
            m_totals[trigger] += times;
        }
    }
    if (goal == triggers.end()) {
        return;
    }
    if (times > 1 && times >= m_hops.front().count) {
        throw SearchError("has perf events that stop too late; set STOPLINE_NO_PERF_EVENTS=1");
    }
    STOPLINE_ASSERT(times > 0 && times <= m_hops.front().count, "a hop is not overrun");
    m_hops.front().count -= times;
    if (m_hops.front().count == 0) {
        m_hops.pop_front();
    }
    rebase(m_base.passed.then(*goal, times));
    for (std::size_t i = first; i < m_hits.size(); ++i) {
        m_hits[i].position = m_base;
    }
    if (arrived() && m_hits.size() > first && m_hits.back().trigger.kind == Trigger::Kind::Code) {
        m_hits.pop_back();
    }
}

void Walk::rebase(const Mark& moment) {
    m_base = Position::on(moment);
    m_counts.clear();
}

} // namespace stopline::seek
