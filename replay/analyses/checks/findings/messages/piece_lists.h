#pragma once

#include "replay/analyses/checks/findings/evidence/check_results.h"

namespace stopline::replay {

/// Hashes of the combinations of lists that have been found to agree. Comparing them takes quadratic time.
using AgreedLists = std::set<std::size_t>;

/// Compares a collective with lists of counts for each pair of ranks. Returns false if the lists are not
/// known.
bool comparePieceLists(const Evidence& evidence, const std::vector<CheckResults>& results,
                       const Collective& collective, AgreedLists& agreed, FindingList& findings);

} // namespace stopline::replay
