// Checks the heads of a loop's passes against its MPI calls.
#pragma once

#include "replay/debugger/session/steps/loop_choice.h"
#include "replay/debugger/session/steps/rank_past.h"

namespace stopline::replay {

/// GNU Fortran does not mark the copies of a statement, so the stops of a line can miss some passes of an
/// unrolled loop. Returns true if the calls prove that: a call that a pass can make only once comes twice
/// between two heads, or before the first one. It replays only the passes that the counter does not confirm.
/// In any language, it also returns true if the first head has a later number than the source gives the loop.
Task<bool> headsMissPasses(RankPast past, PastReach reach, SampledLoop sampled, StepLoop loop);

} // namespace stopline::replay
