#include "app/views/axis_ticks.h"

namespace stopline::app {

namespace {

/// Returns 1, 2 or 5 times a power of ten.
double roundDistance(double least) {
    const double power = std::pow(10, std::floor(std::log10(least)));
    for (const double factor : {1, 2, 5}) {
        if (factor * power >= least) {
            return factor * power;
        }
    }
    return 10 * power;
}

std::vector<double> tickPositions(const replay::ValueRange& range, int most, AxisScale scale) {
    if (range.low == range.high) {
        return {range.low};
    }
    const bool isWhole =
        scale == AxisScale::Whole || (scale == AxisScale::Logarithmic && range.high - range.low >= 2);
    const double distance =
        std::max(roundDistance(range.high / most - range.low / most), isWhole ? 1.0 : 0.0);
    const double first = std::ceil(range.low / distance);
    std::vector<double> positions;
    for (int i = 0; i <= most && (first + i) * distance <= range.high; ++i) {
        positions.push_back((first + i) * distance + 0.0); // the addition turns -0 into 0
    }
    const bool areDistinct = positions.size() > 1 && std::ranges::adjacent_find(positions) == positions.end();
    return areDistinct ? positions : std::vector{range.low, range.high};
}

} // namespace

std::vector<AxisTick> ticksOf(const replay::ValueRange& range, int most, AxisScale scale) {
    constexpr int kFewestDigits = 6;
    if (range.empty()) {
        return {};
    }
    const std::vector<double> positions = tickPositions(range, std::max(most, 2), scale);
    const auto valueAt = [scale](double position) {
        return scale == AxisScale::Logarithmic ? std::pow(10, position) : position;
    };
    std::vector<AxisTick> ticks;
    for (int digits = kFewestDigits; digits <= std::numeric_limits<double>::max_digits10; ++digits) {
        ticks.clear();
        for (const double position : positions) {
            ticks.push_back({.position = position, .label = QString::number(valueAt(position), 'g', digits)});
        }
        if (std::ranges::adjacent_find(ticks, {}, &AxisTick::label) == ticks.end()) {
            break;
        }
    }
    return ticks;
}

} // namespace stopline::app
