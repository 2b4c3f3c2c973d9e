// Times and durations as text.
#pragma once

#include <QString>

#include <cstdint>

namespace stopline::replay {

/// "3.2 ms": three significant digits, unit chosen by size.
[[nodiscard]] QString durationText(std::int64_t nanoseconds);
/// "3200.0 µs": up to five significant digits.
[[nodiscard]] QString fineDurationText(std::int64_t ns);
/// A time with the precision that `step` needs: "5.20 s" for a step of 10 ms.
[[nodiscard]] QString timeLabel(std::int64_t nanoseconds, std::int64_t step, std::int64_t largest);

} // namespace stopline::replay
