// The second stage of an expression over all ranks.
#pragma once

#include "replay/protocol/state_protocol.h"

namespace stopline::states {

/// Returns the value of each row. The operands must already be reduced over the ranks.
[[nodiscard]] std::vector<seek::VisitValue> computeFormulas(const Computation& computation);

} // namespace stopline::states
