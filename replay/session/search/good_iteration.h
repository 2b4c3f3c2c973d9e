#pragma once

#include "replay/causes/differences/run_pair.h"

namespace stopline::replay {

/// Two runs whose solvers need other numbers of iterations can make the same calls from the same stacks, and
/// yet be in different time steps. Returns the head of a loop of which both have made other numbers of
/// iterations before the `call`. It blocks, and throws compare::CompareError.
[[nodiscard]] std::optional<seek::SourceFrame> loopOutOfStep(parting::RunPair& runs, RankId rank,
                                                             std::uint64_t call);

} // namespace stopline::replay
