#pragma once

#include "replay/protocol/mark.h"

namespace stopline::replay {

/// Returns true if two processes of a rank have stopped at the same visit of one address. Most leftovers in
/// their registers and stacks are ignored. The others make the result false.
[[nodiscard]] bool isSameState(const seek::StopState& one, const seek::StopState& other);

} // namespace stopline::replay
