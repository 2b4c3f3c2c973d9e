#pragma once

#include "gdbmi/flow/flow_builder.h"

namespace stopline::flow {

/// For a vector instruction that computes. False if it is none that is known.
[[nodiscard]] bool addLaneOperations(FlowBuilder& builder);

} // namespace stopline::flow
