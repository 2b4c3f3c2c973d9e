// Aligns a restarted run with the continuous one. The calls of one rank decide the iteration, and its
// messages and collectives carry that to the others. Only the calls of one rank are in memory at a time.
#pragma once

#include "replay/analyses/comparison/report.h"

namespace stopline::compare {

struct RestartAlignment {
    Restart restart;
    std::vector<RankAlignment> ranks;
    QStringList notes; ///< Notes on the calls that have no counterpart.
};

/// Returns nothing if the bad run is no restart. `tick` is called often, and may throw. Throws CompareError
/// if a stated rule does not fit the runs.
[[nodiscard]] std::optional<RestartAlignment>
alignRestart(RunSource& good, RunSource& bad, const RestartRule& rule, const std::function<void()>& tick);

} // namespace stopline::compare
