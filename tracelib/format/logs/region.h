// Describes strided memory, and finds overlaps without listing each block.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>

namespace stopline::trace {

/// Blocks of memory or of a file at equal distances, in ascending order.
struct Region {
    std::int64_t begin = 0;
    std::int64_t bytes = 0; ///< This is the size of each block.
    std::int64_t count = 1;
    std::int64_t stride = 0;

    friend bool operator==(const Region&, const Region&) = default;

    [[nodiscard]] std::int64_t block(std::int64_t index) const { return begin + index * stride; }
    [[nodiscard]] std::int64_t end() const { return block(count - 1) + bytes; }
    /// Returns the first block that ends after an address. The result is `count` or more if none does.
    [[nodiscard]] std::int64_t firstAfter(std::int64_t address) const {
        if (address < begin + bytes) {
            return 0;
        }
        return stride == 0 ? count : (address - begin - bytes) / stride + 1;
    }

    /// Returns the same blocks in ascending order, for a stride that may be negative.
    [[nodiscard]] Region ascending() const {
        return stride >= 0 ? *this : Region{block(count - 1), bytes, count, -stride};
    }

    [[nodiscard]] bool overlapsItself() const { return count > 1 && stride < bytes; }
    [[nodiscard]] bool overlaps(const Region& other) const { return firstShared(other).has_value(); }
    [[nodiscard]] std::optional<std::int64_t> firstShared(const Region& other) const {
        // With equal strides, later blocks only repeat the pattern of the first ones.
        const std::int64_t steps = stride == other.stride ? 4 : count;
        if (end() <= other.begin || other.end() <= begin) {
            return std::nullopt;
        }
        std::int64_t mine = 0;
        for (std::int64_t step = 0; step < steps && mine < count; ++step) {
            const std::int64_t theirs = other.firstAfter(block(mine));
            if (theirs >= other.count) {
                return std::nullopt;
            }
            if (other.block(theirs) < block(mine) + bytes) {
                return std::max(other.block(theirs), block(mine));
            }
            mine = firstAfter(other.block(theirs));
        }
        return std::nullopt;
    }
};

/// Bounds the work for thousands of interleaved regions. Beyond it an overlap can be missed.
inline constexpr std::int64_t kMostRegionPairs = 1 << 18;

/// Both lists are sorted by their `begin`.
[[nodiscard]] inline bool regionsOverlap(std::span<const Region> one, std::span<const Region> other) {
    for (std::int64_t pairs = 0; !one.empty() && !other.empty() && pairs < kMostRegionPairs;) {
        if (other.front().begin < one.front().begin) {
            std::swap(one, other);
        }
        for (auto next = other.begin(); next != other.end() && next->begin < one.front().end();
             ++next, ++pairs) {
            if (one.front().overlaps(*next)) {
                return true;
            }
        }
        one = one.subspan(1);
    }
    return false;
}

/// Returns true if a sorted list covers a byte twice.
[[nodiscard]] inline bool regionsOverlap(std::span<const Region> all) {
    std::int64_t pairs = 0;
    for (auto first = all.begin(); first != all.end() && pairs < kMostRegionPairs; ++first) {
        if (first->overlapsItself()) {
            return true;
        }
        for (auto next = first + 1; next != all.end() && next->begin < first->end(); ++next, ++pairs) {
            if (first->overlaps(*next)) {
                return true;
            }
        }
    }
    return false;
}

} // namespace stopline::trace
