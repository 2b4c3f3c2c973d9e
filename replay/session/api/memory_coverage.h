#pragma once

#include "replay/checks/findings/memory/memory_findings.h"
#include "replay/history/coverage/coverage.h"

namespace stopline::replay {

/// Of a search for memory errors or data races.
[[nodiscard]] Coverage coverageOfCheck(std::span<const RankMemory> ranks);

} // namespace stopline::replay
