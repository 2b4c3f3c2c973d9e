// Describes the space in a recording that an agent fills with the data of an image, while the recorder goes
// on writing after it.
#pragma once

#include <cstdint>

namespace stopline::replay {

/// The space follows an ImageSpace chunk, whose contents are a random mark. The next chunk starts at end().
struct ImageSpace {
    /// Hosts of a network file system write whole pages, so no page may belong to two of them.
    static constexpr std::uint64_t kAlignment = 64 << 10;

    std::uint64_t markOffset = 0;
    std::uint64_t offset = 0;
    std::uint64_t bytes = 0;

    [[nodiscard]] static constexpr ImageSpace after(std::uint64_t markOffset, std::uint64_t markBytes,
                                                    std::uint64_t bytes) {
        return {.markOffset = markOffset, .offset = aligned(markOffset + markBytes), .bytes = bytes};
    }
    [[nodiscard]] constexpr std::uint64_t end() const { return aligned(offset + bytes); }

  private:
    [[nodiscard]] static constexpr std::uint64_t aligned(std::uint64_t at) {
        return (at + kAlignment - 1) / kAlignment * kAlignment;
    }
};

} // namespace stopline::replay
