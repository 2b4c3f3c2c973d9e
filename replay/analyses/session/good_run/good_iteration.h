#pragma once

#include "replay/analyses/comparison/differences/run_pair.h"

namespace stopline::replay {

/// Two runs whose solvers need other numbers of iterations can make the same calls from the same stacks, and
/// yet be in different time steps. Says how they differ at the `call` before the bad run's `place`, and is
/// empty if they are in step. It blocks, and throws compare::CompareError.
[[nodiscard]] QString whyOutOfStep(parting::RunPair& runs, RankId rank, std::uint64_t call,
                                   const seek::Spot& place);

} // namespace stopline::replay
