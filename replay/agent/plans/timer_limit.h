// How long the job may stand still before a timer of one rank fires. See resources/docs/internals/pauses.md.
#pragma once

#include "tracelib/format/control/pause_control.h"

#include <string>
#include <sys/types.h>

namespace stopline::agent {

struct TimerLimit {
    static constexpr TimeNs kNever = INT64_MAX;
    /// While a pause lasts, the agent looks at the timers at this period.
    static constexpr int kLookMs = 10;

    TimeNs endNs = kNever; ///< the job must go on by then
    trace::TimerKind timer = trace::TimerKind::None;

    /// For a pause of the job that begins or has begun at `beginNs`. Both times are those of monotonicNs().
    [[nodiscard]] static TimerLimit of(const trace::TimerTable& table, pid_t rank, TimeNs beginNs);
    /// Such as "an alarm".
    [[nodiscard]] std::string timerText() const;
};

} // namespace stopline::agent
