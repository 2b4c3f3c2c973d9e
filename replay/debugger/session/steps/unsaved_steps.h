// A flight recording has stacks only for the saved time. The other time steps are counted in the trace.
#pragma once

#include "replay/model/timeline/timeline.h"

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

namespace stopline::replay {

/// The first calls of all iterations of a loop. `known` has those in the saved time, of which the first and
/// the last may be incomplete. The others are counted by a call site that each complete one uses equally
/// often. `isInLoop` tells the calls that no code outside the loop can make. Empty if there is no such site.
[[nodiscard]] std::vector<std::uint32_t>
startsOfAllSteps(const Timeline& timeline, RankId rank, std::span<const std::uint32_t> known,
                 const std::function<bool(std::uint32_t call)>& isInLoop);

/// Whether a call from `first` up to `end` has the site of one before `earlierEnd`.
[[nodiscard]] bool usesEarlierSite(const Timeline& timeline, RankId rank, std::uint32_t first,
                                   std::uint32_t end, std::uint32_t earlierEnd);

} // namespace stopline::replay
