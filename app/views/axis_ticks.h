#pragma once

#include "replay/debugger/session/inspect/array_data.h"

namespace stopline::app {

struct AxisTick {
    double position = 0;
    QString label;
};

enum class AxisScale : std::uint8_t {
    Linear,
    Whole,       ///< Only whole numbers get a tick.
    Logarithmic, ///< The range and the positions are decimal logarithms.
};

/// Returns at most about `most` round numbers in the range. Their labels have just enough digits to differ.
[[nodiscard]] std::vector<AxisTick> ticksOf(const replay::ValueRange& range, int most, AxisScale scale);

} // namespace stopline::app
