#pragma once

#include "app/commands/check_run.h"
#include "replay/analyses/checks/findings/suppressions.h"

namespace stopline::app {

/// The result of exploreRaces().
struct RaceTrials {
    int tried = 0;
    int undecided = 0; ///< The number of tried runs that could not be brought to an end.
    bool interrupted = false;
    bool refused = false;             ///< It is true if the runs could not be contained, and had no consent.
    std::unique_ptr<CheckRun> failed; ///< It is null if none has an error.
    replay::Finding finding;          ///< It names the outcome that failed.
};

/// Reruns the job with other outcomes of the races of `first`, one changed per run, until a run has an error.
[[nodiscard]] RaceTrials exploreRaces(const CommandLine& line, const CheckRun& first,
                                      const replay::Suppressions& suppressions);

} // namespace stopline::app
