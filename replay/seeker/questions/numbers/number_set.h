#pragma once

#include "replay/protocol/number_protocol.h"

#include <bit>
#include <cmath>
#include <utility>

namespace stopline::numbers {

[[nodiscard]] constexpr std::uint64_t mixed(std::uint64_t key) {
    key = (key ^ key >> 32) * 0x9e3779b97f4a7c15;
    key = (key ^ key >> 29) * 0xd6e8feb86659fd93;
    return key ^ key >> 32;
}

[[nodiscard]] inline std::uint64_t magnitudeOf(double value) {
    return std::bit_cast<std::uint64_t>(std::abs(value));
}

/// How many low bits of a double do not count for its cell in a Grid.
constexpr int droppedGridBits(bool isSingle, bool isCoarse) {
    if (isSingle) {
        return isCoarse ? 39 : 33;
    }
    return isCoarse ? 26 : 14;
}

/// Divides the magnitudes into cells, whose width is relative to their size.
class Grid {
  public:
    Grid(bool isSingle, bool isCoarse) : m_dropped(droppedGridBits(isSingle, isCoarse)) {}

    /// Round numbers lie in the middle of their cells.
    [[nodiscard]] std::uint64_t cellOf(double value) const {
        return (magnitudeOf(value) + width() / 2) >> m_dropped;
    }
    /// The neighbouring cell if the value is close to that; otherwise its own.
    [[nodiscard]] std::uint64_t nearCellOf(double value) const {
        const std::uint64_t lower = (magnitudeOf(value) + width() / 4) >> m_dropped;
        return lower != cellOf(value) ? lower : (magnitudeOf(value) + width() / 4 * 3) >> m_dropped;
    }

  private:
    [[nodiscard]] std::uint64_t width() const { return std::uint64_t{1} << m_dropped; }
    int m_dropped;
};

/// The numbers of a run, within a tolerance, as a Bloom filter. It can mistake a few others for them.
class NumberSet {
  public:
    explicit NumberSet(bool isCoarse);
    NumberSet(std::string_view bytes, bool isCoarse);

    void add(const Operation& operation);
    /// Returns roughly the number of distinct numbers.
    [[nodiscard]] std::uint64_t size() const { return m_size; }
    /// The encoded set is as small as its contents permit.
    [[nodiscard]] std::string bytes() const;

    [[nodiscard]] bool has(double value, bool isSingle) const;
    /// Floats are too few to identify themselves, and a difference of close numbers has lost its digits.
    [[nodiscard]] static bool isKnownByOperands(const Operation& operation) {
        return operation.isSingle || cancels(operation);
    }
    [[nodiscard]] static bool cancels(const Operation& operation) {
        constexpr double kLostFactor = 16;
        return operation.kind == Operation::Kind::Add &&
               std::abs(operation.result) * kLostFactor < std::abs(operation.first);
    }
    [[nodiscard]] bool hasOperandsOf(const Operation& operation) const;

  private:
    void insert(std::uint64_t key);
    [[nodiscard]] bool contains(std::uint64_t key) const;

    std::vector<std::uint64_t> m_words;
    std::vector<std::uint64_t> m_recent; ///< keys that need not be inserted again
    std::uint64_t m_size = 0;
    bool m_isCoarse;
};

} // namespace stopline::numbers
