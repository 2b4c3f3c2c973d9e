// These functions format times and durations.
#pragma once

#include <QString>

#include <cstdint>

namespace stopline::replay {

/// Returns three significant digits in a unit that suits the size, as in "3.2 ms".
[[nodiscard]] QString durationText(std::int64_t nanoseconds);
/// Returns up to five significant digits, as in "3200.0 µs".
[[nodiscard]] QString fineDurationText(std::int64_t ns);
/// Returns a time with the precision that `step` needs: "5.20 s" for a step of 10 ms.
[[nodiscard]] QString timeLabel(std::int64_t nanoseconds, std::int64_t step, std::int64_t largest);

} // namespace stopline::replay
