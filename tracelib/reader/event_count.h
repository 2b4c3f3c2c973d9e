#pragma once

#include "tracelib/reader/reader.h"

#include <cstring>

namespace stopline::trace {

/// Returns the number of events that the rank had made when its header was copied, or 0 without a header.
[[nodiscard]] inline std::uint64_t eventCountOf(const RankImage& image) {
    std::uint64_t count = 0;
    if (image.header.size() >= sizeof(MappingHeader)) {
        std::memcpy(&count, image.header.data() + offsetof(MappingHeader, eventCount), sizeof count);
    }
    return count;
}

} // namespace stopline::trace
