#include "tracelib/preload/rank/process/program_timers.h"

#include "tracelib/preload/base/guarded_access.h"
#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/rank/process/rank.h"

#include <algorithm>
#include <span>

namespace stopline::preload {

using trace::ProgramTimer;
using trace::TimerKind;
using trace::TimerTable;

constinit ProgramTimers programTimers{};

namespace {

/// A timer that fires again and again at this period or faster samples the program for a profiler.
constexpr TimeNs kLongestSamplingPeriod = 50'000'000;

__thread int waitingThreadId __attribute__((tls_model("initial-exec")));

TimeNs timerNanoseconds(const timespec& time) {
    constexpr TimeNs kMostSeconds = 1'000'000'000; // programs pass huge values for "never"
    constexpr TimeNs kSecond = 1'000'000'000;
    return std::clamp<TimeNs>(time.tv_sec, 0, kMostSeconds) * kSecond +
           std::clamp<TimeNs>(time.tv_nsec, 0, kSecond);
}

timespec timespecOf(const timeval& time) {
    constexpr long kMostMicroseconds = 1'000'000;
    return {time.tv_sec, std::clamp<long>(time.tv_usec, 0, kMostMicroseconds) * 1000};
}

bool countsProcessorTime(clockid_t clock) {
    return clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
}

/// The agent no longer expects it to be armed again.
bool isForgotten(const ProgramTimer& timer, TimeNs now) {
    const TimeNs ended = timer.endedNs.load();
    return timer.kind() != TimerKind::Posix && ended != 0 &&
           now - ended > std::max(timer.lengthNs.load(), TimerTable::kRememberedNs);
}

/// If the table is full, the remaining timers share its last slot.
ProgramTimer& slotOfTimer(TimerKind kind, std::uint64_t id) {
    TimerTable& table = rank.dataControl->timers;
    const std::uint64_t key = ProgramTimer::keyOf(kind, id);
    const std::span used(table.slots, std::min(table.used.load(), TimerTable::kSlots));
    for (ProgramTimer& timer : used) {
        if (timer.key.load(std::memory_order_relaxed) == key) {
            return timer;
        }
    }
    const TimeNs now = clockNow();
    for (ProgramTimer& timer : table.slots) {
        std::uint64_t former = timer.key.load();
        if ((former != 0 && !isForgotten(timer, now)) || !timer.key.compare_exchange_strong(former, key)) {
            continue;
        }
        timer.lengthNs = 0;
        timer.endedNs = 0;
        timer.neededNs = 0;
        timer.signal = 0;
        timer.isExempt = 0;
        const auto count = static_cast<std::uint32_t>(&timer - table.slots + 1);
        for (std::uint32_t known = table.used.load();
             known < count && !table.used.compare_exchange_weak(known, count);) {
        }
        return timer;
    }
    return table.slots[TimerTable::kSlots - 1];
}

/// Returns true if the timer had expired.
bool endTimer(ProgramTimer& timer, TimeNs now) {
    constexpr TimeNs kFadingSteps = 8; // one slow step, such as one with a pause, must not count for ever
    if (timer.endedNs.load() != 0 || timer.armedNs.load() == 0) {
        return false;
    }
    const TimeNs elapsed = now - timer.armedNs.load();
    const bool hasExpired = elapsed >= timer.lengthNs.load();
    const TimeNs faded = timer.neededNs.load() - timer.neededNs.load() / kFadingSteps;
    timer.neededNs = hasExpired ? faded : std::max(faded, elapsed);
    timer.endedNs = now;
    return hasExpired;
}

void armTimer(ProgramTimer& timer, TimeNs now, TimeNs lengthNs, TimeNs intervalNs) {
    if (lengthNs < timer.lengthNs.load() / 2) { // it now guards another part of the program
        timer.neededNs = 0;
    }
    timer.armedNs = now;
    timer.lengthNs = lengthNs;
    timer.intervalNs = intervalNs;
    timer.endedNs = 0;
}

/// The thread that makes the MPI calls does not watch over them. Neither do MPI's threads.
bool waitsOfThreadCount() {
    if (!ProgramTimers::areWatched() || thread.inLibrary || thread.depth > 0) {
        return false;
    }
    if (isMainThread() && !rank.programThreads.hasOtherCallers()) {
        return false;
    }
    return thread.tid == 0 || thread.tid != rank.header->callerTid.load(std::memory_order_relaxed);
}

/// The kernel answers a bad pointer with EFAULT, so the wrapper must not crash.
template <typename Time>
bool readTimeOfWait(const Time* given, Time& copy) {
    const KeepErrno keep;
    return given != nullptr && waitsOfThreadCount() &&
           peekMemory(rank.pid, toWord(given), &copy, sizeof copy);
}

} // namespace

bool ProgramTimers::areWatched() {
    return rank.owner && !rank.replays() && rank.dataControl != nullptr && rank.dataControl->timers.isOn != 0;
}

void ProgramTimers::noteAlarm() {
    if (itimerval setting{}; areWatched() && kernel(SYS_getitimer, ITIMER_REAL, &setting) == 0) {
        slotOfTimer(TimerKind::Alarm, 0).signal = SIGALRM;
        noteSetting(TimerKind::Alarm, 0, {timespecOf(setting.it_interval), timespecOf(setting.it_value)});
    }
}

void ProgramTimers::noteCreated(std::uint64_t id, clockid_t clock, int signal) {
    if (!areWatched()) {
        return;
    }
    const bool isExempt = countsProcessorTime(clock) || signal == SIGPROF || thread.inLibrary;
    ProgramTimer& timer = slotOfTimer(TimerKind::Posix, id);
    timer.signal = signal;
    timer.isExempt = isExempt ? 1 : 0;
}

void ProgramTimers::noteDeleted(std::uint64_t id) {
    if (areWatched()) {
        ProgramTimer& timer = slotOfTimer(TimerKind::Posix, id);
        timer.lengthNs = 0;
        timer.key = 0;
    }
}

void ProgramTimers::noteSetting(TimerKind kind, std::uint64_t id, const itimerspec& setting) {
    if (!areWatched()) {
        return;
    }
    ProgramTimer& timer = slotOfTimer(kind, id);
    const TimeNs now = clockNow();
    const TimeNs length = timerNanoseconds(setting.it_value);
    const TimeNs interval = timerNanoseconds(setting.it_interval);
    const bool hadExpired = endTimer(timer, now);
    if (length == 0) {
        return;
    }
    // Some profilers arm a single expiry again in their handler.
    const bool repeats = interval != 0 || hadExpired;
    const bool isSampler =
        timer.isExempt.load() != 0 || (repeats && std::max(length, interval) <= kLongestSamplingPeriod);
    markSampler(timer.signal.load(), isSampler);
    armTimer(timer, now, isSampler ? 0 : length, interval);
}

void ProgramTimers::markSampler(int signal, bool isSampler) {
    if (signal <= 0 || signal >= NSIG) {
        return;
    }
    if (isSampler) {
        m_samplerSignals |= maskOf(signal);
    } else {
        m_samplerSignals &= ~maskOf(signal);
    }
}

bool ProgramTimers::isRoutine(int signal) const {
    return signal == SIGPROF || signal == SIGVTALRM || signal == SIGCHLD ||
           (m_samplerSignals.load() & maskOf(signal)) != 0;
}

void ProgramTimers::noteSignal(int signal) const {
    if (signal > 0 && signal < NSIG && rank.owner && rank.logMode == LogMode::Log && !isRoutine(signal)) {
        ++rank.dataControl->pause.urgentSignals;
    }
}

TimeNs TimedWait::lengthOf(const timespec* time) {
    timespec copy{};
    return readTimeOfWait(time, copy) ? timerNanoseconds(copy) : kUnlimited;
}

TimeNs TimedWait::lengthOf(const timeval* time) {
    timeval copy{};
    return readTimeOfWait(time, copy) ? timerNanoseconds(timespecOf(copy)) : kUnlimited;
}

TimeNs TimedWait::until(clockid_t clock, const timespec* deadline) {
    timespec end{};
    if (countsProcessorTime(clock) || !readTimeOfWait(deadline, end)) {
        return kUnlimited;
    }
    timespec now{};
    kernel(SYS_clock_gettime, clock, &now);
    if (end.tv_sec < now.tv_sec) {
        return kUnlimited;
    }
    return timerNanoseconds({end.tv_sec - now.tv_sec, end.tv_nsec}) - now.tv_nsec;
}

void TimedWait::begin(TimeNs lengthNs) {
    constexpr TimeNs kShortestWatch = 1'000'000; // a shorter sleep only gives way to other threads
    if (lengthNs < kShortestWatch || !waitsOfThreadCount()) {
        return;
    }
    if (waitingThreadId == 0) {
        waitingThreadId = static_cast<int>(kernel(SYS_gettid));
    }
    m_timer = &slotOfTimer(TimerKind::ThreadWait, static_cast<std::uint64_t>(waitingThreadId));
    armTimer(*m_timer, clockNow(), lengthNs, 0);
}

void TimedWait::end() {
    if (ProgramTimers::areWatched()) { // a past process can begin inside the wait
        endTimer(*m_timer, clockNow());
    }
}

} // namespace stopline::preload
