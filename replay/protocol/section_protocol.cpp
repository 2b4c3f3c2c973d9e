#include "replay/protocol/section_protocol.h"

#include <algorithm>
#include <array>
#include <cmath>

// The sketch divides the real axis into cells of at most half the tolerance. Each cell boundary has eight
// pseudo-random numbers, and a value adds their linear interpolation. Rounding errors far below the tolerance
// therefore change the sums little. A value that is further off adds unrelated numbers, and all eight sums
// stay within the threshold with a probability of about 1e-9.

namespace stopline::seek {

namespace {

constexpr std::size_t kSketchSums = 8;
constexpr int kWeightBits = 20;
constexpr std::int64_t kWholeWeight = std::int64_t{1} << kWeightBits;
constexpr std::int64_t kSketchThreshold = 8 * kWholeWeight; ///< of numbers from -128 to 127

std::uint64_t scrambled(std::uint64_t word) {
    constexpr std::uint64_t kOdd = 0x9e37'79b9'7f4a'7c15;
    word += kOdd;
    for (int round = 0; round < 3; ++round) {
        word = (word ^ (word >> 31)) * kOdd;
    }
    return word ^ (word >> 32);
}

/// A value's cell, and its place in that.
struct SketchPlace {
    std::uint64_t cell;
    std::int64_t weight;
};

class SketchAxis {
  public:
    SketchAxis(double relative, double absolute) : m_absolute(absolute) {
        constexpr int kMantissaBits = 52;
        constexpr double kMostCells = 0x1p50;
        // A cell of 2^shift neighbouring doubles is at most 2^(shift - 52) times their magnitude wide.
        m_shift =
            relative > 0 ? std::clamp(std::ilogb(relative) + kMantissaBits - 1, 0, kMantissaBits - 3) : 0;
        m_linearBelow = absolute * (relative > 0 ? std::min(1 / relative, kMostCells) : kMostCells);
    }

    [[nodiscard]] SketchPlace placeOf(std::uint64_t bits) const {
        constexpr std::uint64_t kLinearCells = 0xfff8'0000'0000'0000 - (std::uint64_t{1} << 62);
        const auto value = std::bit_cast<double>(bits);
        if (std::abs(value) < m_linearBelow) {
            const double place = 2 * (value / m_absolute);
            const double cell = std::floor(place);
            return {kLinearCells + std::uint64_t(std::int64_t(cell)),
                    std::int64_t((place - cell) * kWholeWeight)};
        }
        if (value == 0 || !std::isfinite(value)) {
            return {~bits, 0};
        }
        const std::uint64_t within = bits & ((std::uint64_t{1} << m_shift) - 1);
        return {bits >> m_shift, std::int64_t(m_shift > kWeightBits ? within >> (m_shift - kWeightBits)
                                                                    : within << (kWeightBits - m_shift))};
    }

  private:
    double m_absolute;
    double m_linearBelow;
    int m_shift;
};

} // namespace

void SectionDigest::add(std::span<const std::uint64_t> words, bool real, const SectionRequest& request) {
    count += words.size();
    for (const std::uint64_t word : words) {
        hash += scrambled(real ? canonicalBits(std::bit_cast<double>(word)) : word);
    }
    const auto relative = std::bit_cast<double>(request.relative);
    const auto absolute = std::bit_cast<double>(request.absolute);
    if (!real || (relative == 0 && absolute == 0)) {
        return;
    }
    const SketchAxis axis(relative, absolute);
    std::array<std::int64_t, kSketchSums> sums{};
    for (const std::uint64_t word : words) {
        using Numbers = std::array<std::int8_t, kSketchSums>;
        const SketchPlace place = axis.placeOf(canonicalBits(std::bit_cast<double>(word)));
        const auto lower = std::bit_cast<Numbers>(scrambled(place.cell));
        const auto upper = std::bit_cast<Numbers>(scrambled(place.cell + 1));
        for (std::size_t i = 0; i < kSketchSums; ++i) {
            sums[i] += lower[i] * (kWholeWeight - place.weight) + upper[i] * place.weight;
        }
    }
    sketch.resize(kSketchSums);
    for (std::size_t i = 0; i < kSketchSums; ++i) {
        sketch[i] += std::uint64_t(sums[i]);
    }
}

void SectionDigest::add(const SectionDigest& other) {
    count += other.count;
    hash += other.hash;
    sketch.resize(std::max(sketch.size(), other.sketch.size()));
    for (std::size_t i = 0; i < other.sketch.size(); ++i) {
        sketch[i] += other.sketch[i];
    }
}

bool SectionDigest::agreesWith(const SectionDigest& other) const {
    const auto isNear = [](std::uint64_t one, std::uint64_t another) {
        return one - another + kSketchThreshold <= 2 * kSketchThreshold;
    };
    return count == other.count &&
           (hash == other.hash || (!sketch.empty() && std::ranges::equal(sketch, other.sketch, isNear)));
}

} // namespace stopline::seek
