#pragma once

#include "replay/debugger/session/inspect/array_data.h"

#include <QColor>

namespace stopline::app {

/// Returns 0 at the minimum of the range and 1 at its maximum.
[[nodiscard]] inline double fractionOfRange(const replay::ValueRange& range, double value) {
    const double span = range.high / 2 - range.low / 2; // the whole difference could overflow
    return span > 0 ? (value / 2 - range.low / 2) / span : 0.5;
}

/// Returns a colour from dark blue at 0 to yellow at 1, with steadily rising lightness.
[[nodiscard]] inline QColor heatColour(double fraction) {
    return QColor::fromRgbF(float(0.1 + 0.88 * fraction * fraction * fraction), float(0.1 + 0.82 * fraction),
                            float(0.4 + fraction - 1.15 * fraction * fraction));
}

} // namespace stopline::app
