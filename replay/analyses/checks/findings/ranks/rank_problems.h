// Findings that the ranks made themselves.
#pragma once

#include "replay/analyses/checks/findings/evidence/check_results.h"

namespace stopline::replay {

/// `results` is by rank.
void findRankProblems(const Evidence& evidence, const std::vector<CheckResults>& results,
                      FindingList& findings);

} // namespace stopline::replay
