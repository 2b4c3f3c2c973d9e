#pragma once

#include "replay/findings/check_results.h"

namespace stopline::replay {

/// Reports the first disagreement among the members of a collective. `results` is by rank, or empty to use
/// the trace alone.
void compareCollective(const Evidence& evidence, const std::vector<CheckResults>& results,
                       const Collective& collective, FindingList& findings);

} // namespace stopline::replay
