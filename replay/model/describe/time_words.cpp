#include "replay/model/describe/time_words.h"

#include <array>
#include <cstdlib>

namespace stopline::replay {

namespace {

struct TimeUnit {
    std::int64_t nanoseconds;
    const char16_t* name;
};
constexpr std::array<TimeUnit, 4> kTimeUnits{
    {{1'000'000'000, u"s"}, {1'000'000, u"ms"}, {1'000, u"µs"}, {1, u"ns"}}};

const TimeUnit& unitFor(std::int64_t largest) {
    for (const TimeUnit& unit : kTimeUnits) {
        if (largest >= unit.nanoseconds) {
            return unit;
        }
    }
    return kTimeUnits.back();
}

} // namespace

QString durationText(std::int64_t nanoseconds) {
    const TimeUnit& unit = unitFor(std::abs(nanoseconds));
    const double value = double(nanoseconds) / double(unit.nanoseconds);
    const double size = std::abs(value);
    int decimals = 2;
    if (unit.nanoseconds == 1 || size >= 100) {
        decimals = 0;
    } else if (size >= 10) {
        decimals = 1;
    }
    return QString::number(value, 'f', decimals) + u' ' + QString::fromUtf16(unit.name);
}

QString fineDurationText(std::int64_t ns) {
    const double value = static_cast<double>(ns);
    if (ns < 10'000) {
        return QStringLiteral("%1 ns").arg(ns);
    }
    if (ns < 10'000'000) {
        return QStringLiteral("%1 µs").arg(value / 1e3, 0, 'f', 1);
    }
    return ns < 10'000'000'000 ? QStringLiteral("%1 ms").arg(value / 1e6, 0, 'f', 1)
                               : QStringLiteral("%1 s").arg(value / 1e9, 0, 'f', 1);
}

QString timeLabel(std::int64_t nanoseconds, std::int64_t step, std::int64_t largest) {
    const TimeUnit& unit = unitFor(largest);
    int decimals = 0;
    for (std::int64_t fine = unit.nanoseconds; fine > step && decimals < 9; fine /= 10) {
        ++decimals;
    }
    return QString::number(double(nanoseconds) / double(unit.nanoseconds), 'f', decimals) + u' ' +
           QString::fromUtf16(unit.name);
}

} // namespace stopline::replay
