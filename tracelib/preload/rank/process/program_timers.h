// Tells the agent when the program's timers expire, so that no pause lasts beyond one of them.
// See resources/docs/internals/pauses.md.
#pragma once

#include "tracelib/format/control/pause_control.h"

#include <ctime>
#include <sys/time.h>

namespace stopline::preload {

/// The process has one instance, `programTimers`. Any thread and any signal handler may call its functions.
/// They do nothing unless the agent watches the timers.
class ProgramTimers {
  public:
    [[nodiscard]] static bool areWatched();

    /// Asks the kernel for the timer that alarm() and ITIMER_REAL share.
    void noteAlarm();
    void noteCreated(std::uint64_t id, clockid_t clock, int signal);
    void noteDeleted(std::uint64_t id);
    /// `setting` has the time that is left, which is 0 for a cancelled timer.
    void noteSetting(trace::TimerKind kind, std::uint64_t id, const itimerspec& setting);

    /// Signals of profilers and of children arrive all the time, and can wait for the end of a pause.
    [[nodiscard]] bool isRoutine(int signal) const;
    /// Call it when the program has handled the signal, or has taken it from its queue.
    void noteSignal(int signal) const;

  private:
    void markSampler(int signal, bool isSampler);

    std::atomic<std::uint64_t> m_samplerSignals{0};
};
extern ProgramTimers programTimers;

/// Enters a sleep or a wait with a time limit among the timers, and lives on the stack as long as that wait.
/// The thread may be a watchdog, which looks at the job's progress afterwards.
class TimedWait {
  public:
    /// This is the length of a wait without a limit.
    static constexpr TimeNs kUnlimited = 0;

    explicit TimedWait(TimeNs lengthNs) {
        if (lengthNs > 0) {
            begin(lengthNs);
        }
    }
    ~TimedWait() {
        if (m_timer != nullptr) {
            end();
        }
    }
    TimedWait(const TimedWait&) = delete;
    TimedWait& operator=(const TimedWait&) = delete;

    // These return kUnlimited for a null pointer, and for a thread whose waits do not count.
    [[nodiscard]] static TimeNs lengthOf(const timespec* time);
    [[nodiscard]] static TimeNs lengthOf(const timeval* time);
    [[nodiscard]] static TimeNs until(clockid_t clock, const timespec* deadline);
    [[nodiscard]] static TimeNs ofMilliseconds(int milliseconds) { return milliseconds * TimeNs{1'000'000}; }

  private:
    void begin(TimeNs lengthNs);
    void end();

    trace::ProgramTimer* m_timer = nullptr;
};

} // namespace stopline::preload
