#pragma once

#include "replay/analyses/checks/findings/evidence/check_results.h"

namespace stopline::replay {

/// Reports the ranks that ended badly, unless an earlier finding says why. `results` is by rank.
void findFailures(const Evidence& evidence, const std::vector<CheckResults>& results, FindingList& findings);

} // namespace stopline::replay
