#pragma once

#include "replay/analyses/explain/inquest/inquest.h"

namespace stopline::replay {

/// Adds three facts: the merged stacks, the frame in which they part, and its variables that differ between
/// the ranks.
Task<> addPartedStacks(Inquest& inquest);

} // namespace stopline::replay
