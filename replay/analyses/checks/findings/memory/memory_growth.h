#pragma once

#include "replay/analyses/checks/findings/memory/memory_findings.h"

namespace stopline::replay {

/// Returns one finding for each allocation stack whose growth is no trifle on some rank, the fastest first.
[[nodiscard]] std::vector<Finding> growthFindings(const Evidence& evidence,
                                                  std::span<const RankMemory> ranks);

} // namespace stopline::replay
