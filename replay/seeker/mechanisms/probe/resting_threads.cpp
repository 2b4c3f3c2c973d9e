#include "replay/seeker/mechanisms/probe/resting_threads.h"

#include "gdbmi/base/process/threads.h"
#include "tracelib/format/process_stat.h"

#include <algorithm>
#include <thread>

namespace stopline::seek {

namespace {

bool isAsleep(int thread) {
    return trace::statOfThread(thread).state() == 'S';
}

/// The library waits in this way for a segment or a turn. The pools of OpenMP and BLAS wait endlessly.
bool waitsWithTimeout(int thread) {
    return process::ThreadWait::of(thread).isTimedFutexWait();
}

bool allOthers(const Tracee& tracee, const std::function<bool(int)>& holds) {
    return std::ranges::all_of(tracee.allThreads(),
                               [&](int thread) { return thread == tracee.followed() || holds(thread); });
}

} // namespace

bool canCaptureThreads(Probe& probe) {
    const Tracee& tracee = probe.tracee();
    return probe.trust().workerCalled == 0 && probe.replay().inCall.load() == 0 && !probe.hasSleeper() &&
           allOthers(tracee, [&tracee](int thread) { return !tracee.isStuck(thread); });
}

bool othersSleep(Probe& probe) {
    const Tracee& tracee = probe.tracee();
    // A thread may wake one that has been seen before, and go to sleep itself.
    return !tracee.hasThreads() || (!tracee.followsWorker() && allOthers(tracee, isAsleep) &&
                                    canCaptureThreads(probe) && allOthers(tracee, isAsleep));
}

bool othersRest(Probe& probe, std::chrono::nanoseconds patience) {
    Tracee& tracee = probe.tracee();
    if (othersSleep(probe)) {
        return true;
    }
    if (tracee.followsWorker() || !canCaptureThreads(probe)) {
        return false;
    }
    bool works = false;
    const auto waits = [&works, inOpenMp = RestWatch::openMpWaits(tracee)](const Registers& registers) {
        // The pools of BLAS libraries yield for a while before they sleep.
        const bool isWaiting = registers.systemCall() == SYS_sched_yield || inOpenMp(registers);
        works = works || !isWaiting;
        return isWaiting;
    };
    const auto seemsToWait = [&](int thread) {
        if (isAsleep(thread)) {
            return true;
        }
        const std::optional<Registers> registers = tracee.sample(thread);
        return registers && waits(*registers);
    };
    if (!allOthers(tracee, seemsToWait)) {
        return false;
    }
    const std::uint64_t traps = tracee.unreportedTraps();
    RestWatch watch(tracee, waits, std::chrono::microseconds(500));
    for (const auto deadline = std::chrono::steady_clock::now() + patience;
         !works && std::chrono::steady_clock::now() < deadline;) {
        tracee.serveOtherThreads();
        std::this_thread::sleep_for(std::chrono::microseconds(100));
        if (watch.look(tracee.followed()) == RestWatch::State::Resting) {
            return !works && tracee.unreportedTraps() == traps && canCaptureThreads(probe);
        }
    }
    return false;
}

bool beginsAlone(Probe& probe) {
    return !probe.tracee().hasThreads() ||
           (probe.callsBesideThreads() == 0 && !probe.tracee().followsWorker());
}

bool othersMayAwaitSegment(Probe& probe) {
    return !allOthers(probe.tracee(), [](int thread) { return !waitsWithTimeout(thread); });
}

bool countsInAllThreads(const Mark& moment) {
    return std::ranges::any_of(moment.hops,
                               [](const Hop& hop) { return hop.trigger.kind > Trigger::Kind::Thread; });
}

} // namespace stopline::seek
