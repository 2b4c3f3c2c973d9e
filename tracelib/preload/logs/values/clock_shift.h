// A replay reads recorded times, so its clocks differ from the system's. When the recorded times run out,
// each clock keeps its last difference and so continues from the last replayed value.
#pragma once

#include "tracelib/format/logs/values.h"

#include <ctime>

namespace stopline::preload {

constexpr bool isClock(trace::ValueKind kind) {
    return kind <= trace::ValueKind::Day || kind == trace::ValueKind::Processor;
}
constexpr trace::ValueKind kindOfClock(clockid_t clock) {
    return clock < 0 || clock > 7
               ? trace::ValueKind::None
               : static_cast<trace::ValueKind>(static_cast<int>(trace::ValueKind::Clock) + clock);
}

/// Returns true once a clock value has been replayed.
bool clocksAreShifted();
/// Records that the calling thread was given `recorded` when the system's clock read `system`.
void noteReplayedClock(trace::ValueKind kind, std::int64_t recorded, std::int64_t system);
/// Converts a reading of the system's clock to the calling thread's clock.
std::int64_t toProgramClock(trace::ValueKind kind, std::int64_t system);
/// Converts a deadline on the calling thread's clock to the system's clock.
timespec toSystemClock(clockid_t clock, timespec deadline);

} // namespace stopline::preload
