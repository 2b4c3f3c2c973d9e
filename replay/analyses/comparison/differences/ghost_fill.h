#pragma once

#include "replay/analyses/comparison/differences/run_pair.h"
#include "replay/debugger/chains/origin_chain.h"

namespace stopline::parting {

/// Returns the statement that has filled the neighbours of a ghost cell from a message, and has left that
/// cell out. `reader` is a link whose differing operand is the cell, and `storedAt` the event before its last
/// store.
[[nodiscard]] std::optional<seek::Spot> fillThatOmits(const RunPair& runs, const replay::OriginChain& reader,
                                                      std::uint64_t storedAt);

} // namespace stopline::parting
