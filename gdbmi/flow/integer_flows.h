#pragma once

#include "gdbmi/flow/flow_builder.h"

namespace stopline::flow {

/// For an instruction without vector registers.
void addIntegerFlows(FlowBuilder& builder);

} // namespace stopline::flow
