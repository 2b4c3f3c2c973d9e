// Moves a rank's trace to the clock of another host.
#pragma once

#include "tracelib/format/mapping.h"
#include "tracelib/reader/reader.h"

#include <cstring>

namespace stopline::trace {

/// Adds `offset` to the header's origin, and to the stops from byte `firstStop` on. All other times are
/// relative.
inline void shiftClock(RankImage& image, TimeNs offset, std::size_t firstStop = 0) {
    const auto shift = [offset](std::vector<std::byte>& bytes, std::size_t at) {
        if (at + sizeof(TimeNs) <= bytes.size()) {
            std::uint64_t value = 0; // may wrap in a damaged file
            std::memcpy(&value, bytes.data() + at, sizeof value);
            value += static_cast<std::uint64_t>(offset);
            std::memcpy(bytes.data() + at, &value, sizeof value);
        }
    };
    image.clockShifted = image.clockShifted || offset != 0;
    shift(image.header, offsetof(MappingHeader, originNs));
    for (std::size_t at = firstStop; at < image.stops.size(); at += sizeof(MappedStop)) {
        shift(image.stops, at + offsetof(MappedStop, beginNs));
        shift(image.stops, at + offsetof(MappedStop, endNs));
    }
}

} // namespace stopline::trace
