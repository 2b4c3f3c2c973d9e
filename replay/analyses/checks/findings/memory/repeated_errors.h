#pragma once

#include "replay/analyses/checks/findings/finding.h"

namespace stopline::replay {

/// Turns each failed check of a debug build into a note of the memory error that the search has found at the
/// same line in the same ranks.
void mergeRepeatedErrors(std::vector<Finding>& findings);

} // namespace stopline::replay
