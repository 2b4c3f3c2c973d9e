// Messages and receives that are left without a partner.
#pragma once

#include "replay/analyses/checks/findings/evidence/rank_scan.h"

namespace stopline::replay {

/// Reports near matches for the `hung` ranks and those that finalise. If none hangs, reports lost messages
/// too. The `scans` are finished, by rank.
void findUnmatched(const Evidence& evidence, const std::vector<RankScan>& scans, const QVector<RankId>& hung,
                   FindingList& findings);

} // namespace stopline::replay
