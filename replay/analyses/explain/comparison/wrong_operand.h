#pragma once

#include "replay/analyses/explain/comparison/number_comparison.h"

namespace stopline::replay {

/// Use it for compared chains that end at an operand with different writers. It adds both writers to the
/// verdict. If the bad run has delivered the good value elsewhere, or executes its writer less often, that
/// becomes the claim.
Task<> explainWrongOperand(Inquest& inquest, NumberComparison& numbers, explain::Verdict& verdict);

} // namespace stopline::replay
