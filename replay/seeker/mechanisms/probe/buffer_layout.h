#pragma once

#include "replay/protocol/mark.h"
#include "tracelib/format/logs/data_log.h"

#include <optional>

namespace stopline::seek {

/// Maps between the memory of a buffer and the offsets in its packed data.
struct BufferLayout {
    Address start = 0;
    std::uint64_t bytes = 0;           ///< packed
    std::int64_t extent = 0;           ///< of one element
    std::vector<trace::Run> runs = {}; ///< It is empty if the buffer is contiguous.

    /// The offset may exceed `bytes`; the elements then go on.
    [[nodiscard]] Address addressOf(std::uint64_t offset) const;
    [[nodiscard]] std::optional<std::uint64_t> offsetOf(Address address) const;

    /// Calls `visit(address, size)` for each contiguous block in packing order, until it returns false.
    template <typename Visit>
    void forEachBlock(Visit visit) const {
        if (runs.empty()) {
            visit(start, bytes);
            return;
        }
        std::uint64_t left = bytes;
        for (Address element = start; left > 0; element += static_cast<Address>(extent)) {
            for (const trace::Run& run : runs) {
                for (std::int64_t i = 0; i < run.count && left > 0; ++i) {
                    const std::uint64_t size = std::min(static_cast<std::uint64_t>(run.bytes), left);
                    left = visit(element + static_cast<Address>(run.offset + i * run.stride), size)
                               ? left - size
                               : 0;
                }
            }
        }
    }
};

} // namespace stopline::seek
