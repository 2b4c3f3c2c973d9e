#pragma once

#include "replay/seeker/mechanisms/expression/flow_graph.h"

namespace stopline::experiment {

/// The exits after which the function can return, and then the branches on every way to those, the nearest
/// first. The other exits are error checks. The process must have no patches.
[[nodiscard]] std::vector<std::uint64_t> guardsOfExits(const expression::FlowGraph& graph,
                                                       const expression::FlowGraph::Loop& loop, int pid);

} // namespace stopline::experiment
