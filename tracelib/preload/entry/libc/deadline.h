#pragma once

#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/features/threads/ordered_code.h"
#include "tracelib/preload/logs/values/values.h"
#include "tracelib/preload/rank/process/program_timers.h"

namespace stopline::preload {

/// Converts the absolute deadline of a wait, and lives on the stack as long as that wait. The program
/// computes the deadline from its own clock, but the kernel uses the system's.
class Deadline {
  public:
    enum class Of : std::uint8_t { Condition, Other };

    Deadline(clockid_t clock, const timespec* given, const void* caller, Of of = Of::Other)
        : m_used(convert(clock, mayBeNull(given), caller)),
          m_wait(mayBeWatchdog(caller, of) ? TimedWait::until(clock, m_used) : TimedWait::kUnlimited) {}
    Deadline(const Deadline&) = delete;
    Deadline& operator=(const Deadline&) = delete;
    [[nodiscard]] const timespec* get() const { return m_used; }

  private:
    const timespec* convert(clockid_t clock, const timespec* given, const void* caller) {
        if (given == nullptr || !usesShiftedClocks(caller)) {
            return given;
        }
        m_converted = toSystemClock(clock, *given);
        return &m_converted;
    }

    /// Allocators and thread pools only idle. Python waits for a condition only to get its global lock.
    static bool mayBeWatchdog(const void* caller, Of of) {
        if (!ProgramTimers::areWatched()) {
            return false;
        }
        const CodeKind kind = kindOfCode(caller);
        return kind == CodeKind::Program || (kind == CodeKind::Interpreter && of != Of::Condition);
    }

    timespec m_converted{};
    const timespec* m_used;
    TimedWait m_wait;
};

} // namespace stopline::preload
