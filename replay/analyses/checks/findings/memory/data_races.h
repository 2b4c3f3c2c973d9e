#pragma once

#include "replay/analyses/checks/findings/memory/memory_findings.h"

namespace stopline::replay {

/// Returns one finding for each variable and pair of lines. The first rank's race speaks for the others.
[[nodiscard]] std::vector<Finding> dataRaceFindings(const Evidence& evidence,
                                                    std::span<const RankMemory> ranks);

} // namespace stopline::replay
