#pragma once

#include "replay/analyses/checks/findings/messages/piece_lists.h"

namespace stopline::replay {

/// Reports the first disagreement among the members of a collective. `results` is by rank, or empty to use
/// the trace alone.
void compareCollective(const Evidence& evidence, const std::vector<CheckResults>& results,
                       const Collective& collective, AgreedLists& agreed, FindingList& findings);

} // namespace stopline::replay
