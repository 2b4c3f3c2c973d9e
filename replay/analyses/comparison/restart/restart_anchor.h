// Finds the iteration of the continuous run at which a restarted run sets in, from the calls of one rank.
#pragma once

#include "replay/analyses/comparison/restart/restart.h"
#include "replay/analyses/comparison/restart/sequence_match.h"

namespace stopline::compare {

struct RestartAnchor {
    SequenceMatch match;
    RestartBasis basis = RestartBasis::EqualData;
    bool ambiguous = false; ///< It is true if another iteration fits as well.
};

// Each of these gives nothing unless the bad run lacks the good run's first iterations.

/// Finds data in the bad run that the good run has only in a later iteration.
[[nodiscard]] std::optional<RestartAnchor> anchorByEqualData(const SequencePair& runs);
/// Does the same for data that is much nearer to that of one later iteration than to any other. Failing that,
/// the ends are aligned if that fits the data better than aligning the starts.
[[nodiscard]] std::optional<RestartAnchor> anchorByNearData(const SequencePair& runs,
                                                            const std::function<void()>& tick);
[[nodiscard]] std::optional<RestartAnchor> anchorByEnds(const SequencePair& runs);

/// Returns nothing if the rank makes no call at the rule's site. Throws CompareError if it lacks an
/// iteration.
[[nodiscard]] std::optional<RestartAnchor> anchorByRule(const SequencePair& runs, const RestartRule& rule);

} // namespace stopline::compare
