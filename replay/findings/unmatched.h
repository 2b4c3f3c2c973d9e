// Messages and receives that are left without a partner.
#pragma once

#include "replay/findings/evidence.h"

namespace stopline::replay {

/// Reports near matches for the `hung` ranks and those that finalise. If none hangs, reports lost messages
/// too.
void findUnmatched(const Evidence& evidence, const QVector<RankId>& hung, FindingList& findings);

} // namespace stopline::replay
