#pragma once

#include "replay/analyses/checks/findings/memory/memory_findings.h"
#include "replay/model/coverage/coverage.h"

namespace stopline::replay {

/// Returns the coverage of a search for memory errors or data races. `history` is that of the whole run on
/// all ranks.
[[nodiscard]] Coverage coverageOfCheck(std::span<const RankMemory> ranks, const Coverage& history);

} // namespace stopline::replay
