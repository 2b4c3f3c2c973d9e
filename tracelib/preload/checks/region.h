#pragma once

#include <algorithm>
#include <cstdint>

namespace stopline::preload {

/// Blocks of memory at equal distances, in ascending order.
struct Region {
    std::int64_t begin = 0;
    std::int64_t bytes = 0; ///< of each block
    std::int64_t count = 1;
    std::int64_t stride = 0;

    [[nodiscard]] std::int64_t block(std::int64_t index) const { return begin + index * stride; }
    [[nodiscard]] std::int64_t end() const { return block(count - 1) + bytes; }
    /// The first block that ends after an address; `count` or more if none does.
    [[nodiscard]] std::int64_t firstAfter(std::int64_t address) const {
        return address < begin + bytes ? 0 : stride == 0 ? count : (address - begin - bytes) / stride + 1;
    }

    /// Never true by mistake. For unequal strides it may miss an overlap that follows many interleaved
    /// blocks.
    [[nodiscard]] bool overlaps(const Region& other) const {
        constexpr int kMostSteps = 32;
        if (end() <= other.begin || other.end() <= begin) {
            return false;
        }
        std::int64_t mine = 0;
        for (int step = 0; step < kMostSteps && mine < count; ++step) {
            const std::int64_t theirs = other.firstAfter(block(mine));
            if (theirs >= other.count) {
                return false;
            }
            if (other.block(theirs) < block(mine) + bytes) {
                return true;
            }
            mine = firstAfter(other.block(theirs));
        }
        return false;
    }
};

} // namespace stopline::preload
