// Where the numbers of a series begin to blow up.
#pragma once

#include "replay/protocol/growth_protocol.h"

#include <cstddef>
#include <cstdint>
#include <optional>

namespace stopline::explain {

struct Onset {
    enum class Kind : std::uint8_t { Growth, Oscillation, WildValue };
    Kind kind = Kind::Growth;
    bool isAbrupt = false; ///< otherwise it emerges from the ordinary changes, or has been there before
    // Positions among the samples.
    std::size_t start = 0;
    std::size_t clear = 0; ///< the first one whose cell surely belongs to it
    std::size_t peak = 0;
    double rate = 0; ///< the logarithm of the early factor from one index to the next
    double gain = 1; ///< of the change, up to the peak
};

/// Nothing unless the changes grow about exponentially or jump far beyond the earlier values, and stay large.
/// `isCut`: the series lacks the start of the run, so less growth suffices.
[[nodiscard]] std::optional<Onset> findOnset(const growth::Series& series, bool isCut = false);

} // namespace stopline::explain
