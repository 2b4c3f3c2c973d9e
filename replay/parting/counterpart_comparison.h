#pragma once

#include "replay/parting/run_pair.h"
#include "replay/reverse/origin_chain.h"

namespace stopline::parting {

/// Compares the last link of a chain with that of the same element in a run of another layout. Ranks,
/// subscripts, loops and messages differ between such runs, so only statements and values are compared.
/// It blocks, as `runs` does.
[[nodiscard]] replay::OriginChain
compareCounterparts(RunPair& runs, const Both<replay::OriginChain>& chains,
                    const std::function<bool(double good, double bad)>& differs);

} // namespace stopline::parting
