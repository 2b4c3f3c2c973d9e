// Finds the loops around a rank's MPI calls from samples of its past.
#pragma once

#include "replay/debugger/session/steps/loop_choice.h"
#include "replay/debugger/session/steps/rank_past.h"

namespace stopline::replay {

/// The likely time loop comes first. `counter` is a further expression to read in each loop; it can be empty.
/// Sources that are newer than `buildTime` are not read.
Task<std::vector<SampledLoop>> surveyLoops(RankPast past, PastReach reach, std::int64_t buildTime,
                                           QString counter);

/// Returns the last call that lies in the loop. The call `inside` does.
Task<std::uint32_t> lastCallInLoop(RankPast past, seek::LineRange lines, std::uint32_t inside,
                                   std::uint32_t endCall);

} // namespace stopline::replay
