#pragma once

#include "replay/analyses/checks/findings/evidence/check_results.h"

namespace stopline::replay {

/// Reports reductions whose sum of signed integers does not fit. `results` is by rank.
void findOverflows(const Evidence& evidence, const std::vector<CheckResults>& results, FindingList& findings);

} // namespace stopline::replay
