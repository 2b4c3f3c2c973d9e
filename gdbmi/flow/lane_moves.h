#pragma once

#include "gdbmi/flow/flow_builder.h"

namespace stopline::flow {

/// For a vector instruction that only moves elements. False if it is none that is known.
[[nodiscard]] bool addLaneMoves(FlowBuilder& builder);

} // namespace stopline::flow
