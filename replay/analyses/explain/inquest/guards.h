// The jumps that have led to one instruction. Unlike `why`, this sees those inside a macro or an intrinsic.
#pragma once

#include "replay/analyses/explain/inquest/inquest.h"
#include "replay/protocol/path_protocol.h"

namespace stopline::replay {

struct Guard {
    RankId rank{0};
    seek::Decision decision;
    seek::PathRequest request; ///< The request that finds its moment.

    [[nodiscard]] bool leadsAway() const { return decision.way == 0; }
};

/// Returns the last guards between the rank's `event` and its next one, the latest first. `eachOnce` leaves
/// out repetitions, so that a loop does not hide the branches around it.
Task<std::vector<Guard>> guardsOf(Inquest& inquest, const seek::ExecutedPlace& place, RankId rank,
                                  std::uint64_t event, bool eachOnce = false);
/// Returns the last few different guards before a moment.
Task<std::vector<Guard>> guardsBefore(Inquest& inquest, RankId rank, seek::Mark moment, std::size_t most);
Task<seek::Mark> momentOf(Inquest& inquest, const Guard& guard);

} // namespace stopline::replay
