#pragma once

#include "replay/seeker/mechanisms/expression/flow_graph.h"

namespace stopline::seek {

/// The paths through a jump that pass none of some instructions. An optimiser copies a statement into several
/// branches, so a jump can lead past one copy and still have no say in whether the statement runs.
struct Bypasses {
    bool fromEntry = false; ///< One leads from the entry of the function to the jump.
    bool toEnd = false;     ///< One leads from the jump out of the function.
    bool toItself = false;  ///< One leads from the jump back to it.

    /// The instructions can stay away after the jump.
    [[nodiscard]] bool goOn() const { return toEnd || toItself; }
    /// A whole call or iteration with the jump can do without the instructions.
    [[nodiscard]] bool areComplete() const { return (fromEntry && toEnd) || toItself; }
};

/// `entry` and `jump` must be reachable in the graph.
[[nodiscard]] Bypasses bypassesOf(const expression::FlowGraph& graph, std::uint64_t entry, std::uint64_t jump,
                                  const std::set<std::uint64_t>& avoided);

} // namespace stopline::seek
