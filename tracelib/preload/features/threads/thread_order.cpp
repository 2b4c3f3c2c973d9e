#include "tracelib/preload/features/threads/thread_order.h"

#include "tracelib/preload/base/dynamic_module.h"
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/features/threads/atomic_order.h"
#include "tracelib/preload/features/threads/runtime_regions.h"
#include "tracelib/preload/features/threads/serial_team.h"
#include "tracelib/preload/features/threads/worker_rest.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/logs/data/other_build.h"
#include "tracelib/preload/logs/data/segment_gate.h"

#include <cstdio>
#include <tuple>

namespace stopline::preload {

using Kind = ThreadStep::Kind;

constinit ThreadOrder threadOrder{};

namespace {

/// Further failures of a loop that does nothing else are not logged.
constexpr std::uint32_t kMostFailures = 1000;

struct FailureRun {
    std::uint64_t end; ///< of the thread's stream, after the last one
    std::uint64_t calls;
    std::uint32_t count;
    std::uint16_t site;
};
__thread FailureRun failureRun __attribute__((tls_model("initial-exec")));

/// The caller of the thread's latest lock in a replay.
__thread const void* expectingCode __attribute__((tls_model("initial-exec")));

/// Passes over the steps that a replay may leave out.
std::optional<ThreadStep> nextStrictStep(StepCursor& cursor) {
    std::optional<ThreadStep> step;
    while ((step = threadLog.next(cursor)) && step->isLoose()) {
        cursor.word += step->operands();
    }
    return step;
}

constexpr const char* kCannotFollow = "has threads that cannot follow their order of the live run";
constexpr const char* kOtherLocks = "has a thread that takes other locks or work than it did live";

constexpr std::uint16_t kWon = machine::kSmallestPageBytes; ///< in ThreadStep::site of an election

/// The others are mistaken for each other after a race, which a replay survives.
bool needsItsKind(Kind kind) {
    return kind == Kind::Spawned || kind == Kind::Began || kind == Kind::Arrived;
}

bool isStepOf(const ThreadStep& step, Kind kind, const void* caller) {
    // Most threads are started inside a runtime such as libgomp, whose code moves with each of its releases.
    const bool fitsSite = kind == Kind::Spawned || otherBuild.isOn() ||
                          step.site % machine::kSmallestPageBytes == siteOf(caller);
    return fitsSite && step.kind != Kind::None &&
           (step.kind == kind || !(needsItsKind(step.kind) || needsItsKind(kind)));
}

/// Idle workers wait without a step for long, and must stay away from the lock.
bool mainThreadCallsNext(PatientLock& callLock) {
    if (thread.slot != 1 || callLock.isTaken() || !callLock.lock(1)) {
        return false;
    }
    const bool next = !dataLog.replayer.atEndOfLog() && dataLog.replayer.nextCaller() == 0;
    callLock.unlock();
    return next;
}

bool hasAcquired(long result) {
    return result == 0 || result == EOWNERDEAD;
}

} // namespace

std::uint8_t ThreadOrder::groupOf(const void* object) {
    const std::uint64_t hash = reinterpret_cast<std::uintptr_t>(object) * 0x9e3779b97f4a7c15ULL >> 32U;
    return static_cast<std::uint8_t>(kFirstHashed + hash % (256 - kFirstHashed));
}

bool ThreadOrder::log(ThreadStep step, std::span<const std::uint64_t> operands) {
    const StepScope scope;
    if (rank.replays()) {
        return false;
    }
    threadLog.put(step);
    threadLog.put(std::as_bytes(operands));
    return true;
}

[[gnu::flatten]] bool ThreadOrder::logTurn(Kind kind, std::uint8_t group, const void* caller) {
    const StepScope scope;
    if (rank.replays()) {
        return false;
    }
    const std::uint64_t calls = threadLog.completedCalls();
    threadLog.put({kind, group, siteOf(caller), m_groups[group].turns++}, calls);
    return true;
}

bool ThreadOrder::logFailure(int error, std::uint8_t group, const void* caller) {
    const bool repeats = failureRun.end == stepCursor.word && failureRun.site == siteOf(caller) &&
                         failureRun.calls == rank.dataControl->calls.load(std::memory_order_relaxed);
    if (repeats && failureRun.count == kMostFailures) {
        return !rank.replays();
    }
    const bool logged = log({Kind::Failed, group, siteOf(caller), static_cast<std::uint32_t>(error)});
    failureRun = {stepCursor.word, stepCursor.calls, repeats ? failureRun.count + 1 : 1, siteOf(caller)};
    return logged;
}

int ThreadOrder::acquire(const Acquisition& call) {
    if (rank.replays()) {
        return repeatAttempt(call, std::nullopt);
    }
    const auto result = static_cast<int>(call.attempt());
    return logAttempt(result, call.object, call.caller) ? result : repeatAttempt(call, result);
}

bool ThreadOrder::logAttempt(int result, const void* object, const void* caller) {
    return hasAcquired(result) ? logTurn(Kind::Turn, groupOf(object), caller)
                               : logFailure(result, groupOf(object), caller);
}

// A checkpoint can be taken while a thread makes its live attempt. In the past, it then gives the object back
// and starts again.
int ThreadOrder::repeatAttempt(const Acquisition& call, std::optional<int> liveResult) {
    if (liveResult && hasAcquired(*liveResult)) {
        call.release();
    }
    const std::optional<ThreadStep> step = awaitTurn(call.caller, groupOf(call.object), true);
    if (!step || step->kind == Kind::Failed) {
        return step ? static_cast<int>(step->number) : static_cast<int>(call.attempt());
    }
    const auto result = static_cast<int>(call.wait());
    pass(step->group);
    return result;
}

// A replay takes the mutex back at the logged turn. Once the threads have taken other locks, that turn may
// belong to another wait. A signal is then needed too, because some programs have no loop around their wait.
int ThreadOrder::awaitCondition(const ConditionWait& call) {
    const auto isOnItsOwn = [this] { return isLost() || isPastEnd(); };
    const std::uint8_t group = groupOf(call.mutex);
    bool wasWoken = false;
    if (!rank.replays() || isOnItsOwn()) {
        const auto result = static_cast<int>(call.wait());
        if (logTurn(result == ETIMEDOUT ? Kind::TimedOut : Kind::Turn, group, call.caller) || isOnItsOwn()) {
            return result;
        }
        wasWoken = result == 0;
    }
    const std::atomic<std::uint32_t>& signals = m_signals[groupOf(call.condition)];
    const auto isSignalled = [&, before = signals.load()] { return wasWoken || signals != before; };
    const int unowned = pthread_mutex_unlock(call.mutex);
    const std::optional<ThreadStep> step = awaitTurn(call.caller, group);
    const bool timedOut = step && step->kind == Kind::TimedOut;
    const bool hasEnded = timedOut || (step && (m_otherLocks == 0 || poll(isSignalled)));
    const int result = unowned != 0 ? unowned : STOPLINE_NEXT(pthread_mutex_lock)(call.mutex);
    if (step && step->kind != Kind::Failed) {
        pass(step->group);
    }
    // A signal without the mutex can come between the test and the wait.
    while (result == 0 && !hasEnded && !isSignalled()) {
        if (const auto late = static_cast<int>(call.waitBriefly()); late != EAGAIN) {
            return late;
        }
    }
    return timedOut ? ETIMEDOUT : result;
}

long ThreadOrder::share(const void* caller, Call<> call) {
    if (!rank.replays()) {
        m_sharing.lock();
        const StepScope scope;
        const bool live = !rank.replays();
        const long result = live ? call() : 0;
        const std::uint64_t calls = threadLog.completedCalls();
        const std::uint32_t turn = live ? m_groups[kSharing].turns++ : 0;
        m_sharing.unlock();
        if (live) {
            threadLog.put({Kind::Turn, kSharing, siteOf(caller), turn}, calls);
            return result;
        }
    }
    const std::optional<ThreadStep> step = awaitTurn(caller, kSharing);
    const StepScope scope;
    const long result = call();
    if (step && step->kind != Kind::Failed) {
        pass(step->group);
    }
    return result;
}

long ThreadOrder::shareWaiting(const void* caller, Call<> call) {
    if (rank.replays()) {
        return share(caller, call);
    }
    const long result = call();
    return share(caller, [result] { return result; });
}

bool ThreadOrder::changeTasksNow(Call<> change, std::uint32_t* turn) {
    constexpr unsigned kSpins = 2000;
    for (unsigned spin = 0; m_taskLock.load(std::memory_order_relaxed) || m_taskLock.exchange(true); ++spin) {
        if (spin >= kSpins) {
            kernel(SYS_sched_yield);
        }
    }
    const bool changed = change() != 0;
    if (changed && turn != nullptr) {
        *turn = m_groups[kSharing].turns++;
    }
    m_taskLock.store(false, std::memory_order_release);
    return changed;
}

bool ThreadOrder::changeTasks(std::uint16_t site, Call<> change) {
    const bool isStep = threadLog.servesProgram();
    if (const StepScope scope; !isStep || !rank.replays()) {
        std::uint32_t turn = 0;
        std::uint64_t calls = 0;
        const auto changeAndCount = [&] {
            calls = isStep ? threadLog.completedCalls() : 0;
            return change();
        };
        const bool changed = changeTasksNow(changeAndCount, isStep ? &turn : nullptr);
        if (changed && isStep) {
            threadLog.put({Kind::Turn, kSharing, site, turn}, calls);
        }
        return changed;
    }
    const std::optional<ThreadStep> step = awaitTurn(fromWord<const void*>(site), kSharing);
    const StepScope scope;
    const bool changed = changeTasksNow(change, nullptr);
    if (step && changed && step->site == site && step->group == kSharing) {
        pass(kSharing);
    } else if (step) {
        lose(kOtherLocks);
    }
    return changed;
}

bool ThreadOrder::lockTasks(Call<> change) {
    const StepScope scope;
    return changeTasksNow(change, nullptr);
}

std::optional<std::uint32_t> ThreadOrder::taskStep(Kind kind, std::uint16_t site,
                                                   std::span<const std::uint64_t> operands, Call<> change) {
    if (!threadLog.servesProgram()) {
        return std::nullopt;
    }
    const KeepErrno keep;
    ThreadStep own{kind, kSharing, site, 0};
    if (const StepScope scope; !rank.replays()) {
        const std::uint64_t calls = threadLog.completedCalls();
        own.number = own.isTurn() ? m_groups[kSharing].turns++ : 0;
        threadLog.put(own, calls);
        threadLog.put(std::as_bytes(operands));
        return own.number;
    }
    if (own.isTurn()) {
        m_hasLoggedTasks.store(true, std::memory_order_relaxed);
    }
    const std::optional<ThreadStep> step = expect(kind, fromWord<const void*>(site));
    if (!step) {
        return std::nullopt;
    }
    StepCursor first = stepCursor;
    stepCursor.word += step->operands();
    if (step->kind != kind || step->group != kSharing ||
        (!operands.empty() && threadLog.read(first) != operands.front()) ||
        (own.isTurn() && !(awaitNumber(*step) && lockTasks(change)))) {
        lose(kOtherLocks);
        return std::nullopt;
    }
    if (own.isTurn()) {
        pass(kSharing);
    }
    return step->number;
}

std::optional<ThreadStep> ThreadOrder::peek(StepCursor& cursor, bool waits) {
    std::optional<ThreadStep> step;
    await(kCalls, [&] {
        cursor = stepCursor;
        step = nextStrictStep(cursor);
        return step || !waits || isPastEnd() || mainThreadCallsNext(callLock);
    });
    return step;
}

bool ThreadOrder::winsNext() {
    StepCursor cursor = stepCursor;
    const std::optional<ThreadStep> step = nextStrictStep(cursor);
    return step && step->kind == Kind::Turn && step->group == kElection && (step->site & kWon) != 0;
}

// The first thread logs its turn before it lets the others go on. A barrier follows, so their turns precede
// the next election.
long ThreadOrder::elect(const void* caller, Call<> call) {
    const bool wasLive = !rank.replays();
    long result = wasLive ? call() : 0;
    if (const StepScope scope; !rank.replays()) {
        const auto site = static_cast<std::uint16_t>(siteOf(caller) | (result == 0 ? kWon : 0));
        const std::uint64_t calls = threadLog.completedCalls();
        threadLog.put({Kind::Turn, kElection, site, m_groups[kElection].turns++}, calls);
        return result;
    }
    const std::optional<ThreadStep> step = awaitTurn(caller, kElection);
    const bool isFirst = step && (step->site & kWon) != 0;
    if (step && !isFirst) {
        pass(step->group);
    }
    result = wasLive ? result : call();
    if (isFirst) {
        pass(step->group);
    }
    return result;
}

std::optional<ThreadStep> ThreadOrder::expect(Kind kind, const void* caller, std::uint8_t group,
                                              bool mayBeExtra) {
    expectingCode = caller;
    for (;;) {
        std::optional<ThreadStep> step;
        StepCursor cursor{};
        bool isExtra = false;
        const auto isDecided = [&] {
            cursor = stepCursor;
            step = nextStrictStep(cursor);
            // Without a step, the live thread has not come back from this call, unless it has called MPI.
            return step || isPastEnd() || (isExtra = mainThreadCallsNext(callLock));
        };
        if (isLost() || !await(kCalls, isDecided) || !step) {
            if (isExtra && !(mayBeExtra && tolerateOtherLock())) {
                lose(kOtherLocks);
            }
            if (!step && !isExtra && !isLost() && segmentGate.isInProbe()) {
                stepCursor.word = INT64_MAX; // the seeker must not take a later place for the live thread's
            }
            return std::nullopt;
        }
        // Optimised code has copies of a call, and a race may decide between them.
        const bool fits = isStepOf(*step, kind, caller) ||
                          (group != kCalls && !needsItsKind(step->kind) && step->group == group);
        const bool isLeftOut = !fits && followsAfterLocks(kind, caller);
        if (!fits && !((isLeftOut || mayBeExtra) && tolerateOtherLock())) {
            lose(kOtherLocks);
        }
        if (isLost() || (!fits && !isLeftOut) ||
            !await(kCalls, [&] { return dataLog.replayer.calls() >= cursor.calls; })) {
            return std::nullopt;
        }
        segmentGate.pass(cursor.calls);
        stepCursor = cursor;
        if (fits) {
            return step;
        }
        if (awaitNumber(*step)) {
            pass(step->group);
        }
    }
}

bool ThreadOrder::followsAfterLocks(Kind kind, const void* caller) {
    constexpr int kMostLocks = 256;
    StepCursor cursor = stepCursor;
    for (int locks = 0; locks <= kMostLocks; ++locks) {
        const std::optional<ThreadStep> step = nextStrictStep(cursor);
        if (!step || isStepOf(*step, kind, caller)) {
            return step.has_value();
        }
        if (step->kind != Kind::Turn || step->group < kFirstHashed) {
            break;
        }
    }
    return false;
}

bool ThreadOrder::tolerateOtherLock() {
    constexpr std::uint32_t kMost = 10'000; // a loop that has gone astray must not keep the others waiting
    const std::uint32_t count = m_otherLocks++;
    if (count == 0) {
        mark(kOtherLocks);
    }
    return count < kMost;
}

void ThreadOrder::mark(const char* cause) const {
    constexpr const char* kTasks = "; its OpenMP tasks repeat only with --serial-threads";
    constexpr const char* kRaces = "; its threads probably share a variable without a lock";
    constexpr const char* kAmongTasks =
        "; from this checkpoint, its OpenMP tasks repeat only with --schedule-tasks";
    constexpr const char* kRacesOrTasks = "; its threads race, or its OpenMP tasks need --schedule-tasks";
    constexpr const char* kNested =
        "; libomp's nested regions need OMP_MAX_ACTIVE_LEVELS=1 or --serial-threads";
    if (!threadLog.hasOtherThreads()) {
        return;
    }
    char place[72] = "";
    if (const LoadedModule module = moduleAt(toWord(expectingCode)); module.path != nullptr) {
        const char* slash = std::strrchr(module.path, '/');
        std::snprintf(place, sizeof place, ", at %.48s+%#lx",
                      slash != nullptr ? slash + 1 : program_invocation_short_name,
                      static_cast<unsigned long>(toWord(expectingCode) - module.base));
    }
    const char* advice = kRaces;
    if (hasUnorderedTasks() && !SerialTeam::isEnabled()) {
        advice = kTasks;
    } else if (m_hasNestedTeams && !SerialTeam::isEnabled()) {
        advice = kNested;
    } else if (hasLostTasks()) {
        advice = kAmongTasks;
    } else if (m_hasLoggedTasks) {
        advice = kRacesOrTasks;
    }
    dataLog.replayer.noteDifference("%s%s%s", cause, place, advice);
}

bool ThreadOrder::awaitNumber(const ThreadStep& step) {
    return await(step.group, [&] { return m_groups[step.group].turns.load() == step.number; });
}

std::optional<ThreadStep> ThreadOrder::awaitTurn(const void* caller, std::uint8_t group, bool mayBeExtra) {
    const std::optional<ThreadStep> step = expect(Kind::Turn, caller, group, mayBeExtra);
    return !step || step->kind == Kind::Failed || awaitNumber(*step) ? step : std::nullopt;
}

bool ThreadOrder::followCalls(std::uint64_t calls) {
    constexpr std::int64_t kRoundNs = 2'000'000;
    constexpr unsigned kMostRounds = 500;
    constexpr std::uint32_t kMostExtraPolls = 50;
    static __thread bool runsAhead
        __attribute__((tls_model("initial-exec"))); // another thread may spin for it
    unsigned rounds = 0;
    std::uint32_t polls = m_extraPolls;
    for (std::uint64_t seen = dataLog.replayer.calls(); seen < calls;) {
        if (runsAhead || isLost() || m_extraPolls - polls > kMostExtraPolls) {
            return false;
        }
        std::ignore = pause(kCalls, static_cast<std::uint32_t>(seen), kRoundNs);
        const std::uint64_t before = std::exchange(seen, dataLog.replayer.calls());
        polls = seen != before ? m_extraPolls.load() : polls;
        rounds = seen != before || callLock.isTaken() || workerRest.holdsCall() ? 0 : rounds + 1;
        runsAhead = rounds == kMostRounds;
    }
    segmentGate.pass(calls);
    return true;
}

void ThreadOrder::pass(unsigned group) {
    ++m_groups[group].turns;
    if (m_groups[group].sleepers.load() != 0) {
        futexWake(m_groups[group].turns);
    }
}

void ThreadOrder::callsHaveReached(std::uint64_t calls) {
    Group& group = m_groups[kCalls];
    if (group.turns.exchange(static_cast<std::uint32_t>(calls)) != static_cast<std::uint32_t>(calls) &&
        group.sleepers.load() != 0) {
        futexWake(group.turns);
    }
    atomicOrder.wake();
}

bool ThreadOrder::pause(unsigned group, std::uint32_t seen, std::int64_t timeoutNs) {
    ++m_groups[group].sleepers;
    sleepWhile(m_groups[group].turns, seen, timeoutNs);
    --m_groups[group].sleepers;
    return m_groups[group].turns.load() == seen &&
           isStalled(group == kCalls && dataLog.replayer.hasMadeAllCalls() &&
                     threadLog.turns().value_or(turns()) == turns() && atomicOrder.isComplete());
}

bool ThreadOrder::isStalled(bool impatient) {
    if (callLock.isTaken() || workerRest.holdsCall()) {
        m_stalls.reset();
    }
    const bool stalled =
        m_stalls.isStalled(dataLog.replayer.calls() + turns() + atomicOrder.progress(), impatient);
    return !atomicOrder.resolveStall(stalled, m_stalls.waitedNs()) && stalled;
}

bool ThreadOrder::poll(Call<> succeeds) {
    constexpr std::int64_t kRoundNs = 50'000;
    bool done = succeeds() != 0;
    setWaiting(!done);
    for (; !done && !isLost(); done = succeeds() != 0) {
        if (pause(kCalls, m_groups[kCalls].turns, kRoundNs)) {
            lose(kCannotFollow);
        }
    }
    setWaiting(false);
    return done;
}

bool ThreadOrder::await(unsigned group, Call<> reached) {
    constexpr int kSpins = 100;
    for (int spin = 0; spin < kSpins; ++spin) {
        if (reached() != 0) {
            return true;
        }
    }
    setWaiting(true);
    for (std::uint32_t seen = m_groups[group].turns; !isLost() && reached() == 0;
         seen = m_groups[group].turns) {
        if (pause(group, seen, StallWatch::kLookNs) && reached() == 0) {
            lose(kCannotFollow);
        }
    }
    setWaiting(false);
    return !isLost();
}

std::uint32_t ThreadOrder::turns() const {
    std::uint32_t sum = 0;
    for (const Group& group : std::span(m_groups).first(kTaskNews).subspan(kCalls + 1)) {
        sum += group.turns.load();
    }
    return sum;
}

bool ThreadOrder::isPastEnd() const {
    StepCursor cursor = stepCursor;
    return dataLog.replayer.hasMadeAllCalls() && !nextStrictStep(cursor) &&
           threadLog.turns().value_or(turns()) == turns();
}

void ThreadOrder::lose(const char* cause) {
    if (m_lost.exchange(true)) {
        return;
    }
    m_hasLostTasks = runtimeRegions.holdTasks();
    mark(cause);
    m_stalls.reset();
    for (Group& group : m_groups) {
        futexWake(group.turns);
    }
}

} // namespace stopline::preload
