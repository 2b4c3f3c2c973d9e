// Finds where the numbers of a series begin to blow up.
#pragma once

#include "replay/protocol/growth_protocol.h"

#include <cstddef>
#include <cstdint>
#include <optional>

namespace stopline::explain {

struct Onset {
    enum class Kind : std::uint8_t { Growth, Oscillation, WildValue };
    Kind kind = Kind::Growth;
    /// If it is false, the onset emerges from the ordinary changes, or has been there before.
    bool isAbrupt = false;
    // These three are positions among the samples.
    std::size_t start = 0;
    std::size_t clear = 0; ///< The first one whose cell surely belongs to it.
    std::size_t peak = 0;
    double rate = 0; ///< The logarithm of the early factor from one index to the next.
    double gain = 1; ///< The gain of the change, up to the peak.
};

/// Returns nothing unless the changes grow about exponentially or jump far beyond the earlier values, and
/// stay large. With `isCut`, the series lacks the start of the run, so less growth suffices.
[[nodiscard]] std::optional<Onset> findOnset(const growth::Series& series, bool isCut = false);

} // namespace stopline::explain
