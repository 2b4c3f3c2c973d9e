// Findings about MPI-IO. `results` and the finished `scans` are by rank.
#pragma once

#include "replay/analyses/checks/findings/evidence/rank_scan.h"

namespace stopline::replay {

void findFileErrors(const Evidence& evidence, const std::vector<CheckResults>& results,
                    const std::vector<RankScan>& scans, FindingList& findings);
/// Reports writes of different ranks to the same bytes, if nothing orders them.
void findFileOverlaps(const Evidence& evidence, const std::vector<CheckResults>& results,
                      FindingList& findings);
/// Returns the place in its file of each call that reads or writes.
[[nodiscard]] std::map<CallIndex, CallFacts> filePlacesOf(const CheckResults& results);

} // namespace stopline::replay
