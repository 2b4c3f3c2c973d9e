// Ticks and numbers of the ruler, and times and sizes in words. Pure.
#pragma once

#include "replay/model/describe/time_words.h"
#include "viewer/model/axis_view.h"

#include <QString>

#include <vector>

namespace stopline::viewer {

// Defined in replay/model/describe.
using replay::durationText;
using replay::timeLabel;

struct RulerTick {
    std::int64_t unit = 0;
    double pixel = 0;
    QString label;
    friend bool operator==(const RulerTick&, const RulerTick&) = default;
};

/// The smallest of 1, 2, 5 times a power of ten that is at least `wanted`; at least 1.
[[nodiscard]] std::int64_t niceStep(double wanted);

/// Ticks at least `spacing` pixels apart, the first at or right of the left edge, none at negative times.
[[nodiscard]] std::vector<RulerTick> timeTicks(const AxisView& view, double spacing);
/// The same for event numbers, never closer than one event, none below event 1.
[[nodiscard]] std::vector<RulerTick> eventTicks(const AxisView& view, double spacing);

/// "41 000" with thin groups, as the corner text shows counts.
[[nodiscard]] QString countText(std::uint64_t count);

} // namespace stopline::viewer
