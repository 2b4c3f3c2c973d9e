#pragma once

#include "replay/debugger/job/launch/external_ranks.h"

namespace stopline::replay {

/// "JOB.STEP" if the word has that form or is the pid of an srun with a running step; otherwise empty.
[[nodiscard]] QString slurmStepOf(const QString& word);
/// Asks every node of the step for its ranks, and waits for the answers.
[[nodiscard]] Result<ExternalRanks> findStepRanks(const QString& step);

} // namespace stopline::replay
