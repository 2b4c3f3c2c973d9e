#include "viewer/model/aggregate.h"

#include <algorithm>
#include <bit>

namespace stopline::viewer {

Aggregate combine(const Aggregate& a, const Aggregate& b) {
    if (a.count == 0) {
        return b;
    }
    if (b.count == 0) {
        return a;
    }
    const bool second =
        b.severity > a.severity || (b.severity == a.severity && b.log2Duration > a.log2Duration);
    Aggregate sum = second ? b : a;
    sum.count = a.count + b.count;
    sum.styles = std::uint16_t(a.styles | b.styles);
    return sum;
}

namespace {

std::int64_t lengthOf(const TrackCall& call) {
    return call.open() ? INT64_MAX : std::max<std::int64_t>(0, call.timeEnd - call.timeBegin);
}

} // namespace

Aggregate summaryOf(const TrackCall& call, std::uint32_t index) {
    const std::int64_t duration = lengthOf(call);
    return {1,
            index,
            std::uint16_t(1U << unsigned(call.style)),
            call.severity,
            call.severity == Severity::Error ? CallStyle::Error : call.style,
            std::uint8_t(std::bit_width(std::uint64_t(duration)))};
}

} // namespace stopline::viewer
