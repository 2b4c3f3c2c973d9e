#pragma once

#include "replay/protocol/growth_protocol.h"
#include "replay/seeker/mechanisms/probe/replays.h"

#include <cstdint>
#include <vector>

namespace stopline::growth {

/// Replays at full speed, and reads the arrays before each of the calls that is not 0.
[[nodiscard]] std::vector<Series> surveyArrays(seek::Replays& replays, const std::vector<Array>& arrays,
                                               const std::vector<std::uint64_t>& calls);

} // namespace stopline::growth
