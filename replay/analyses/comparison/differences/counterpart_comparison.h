#pragma once

#include "replay/analyses/comparison/differences/run_pair.h"
#include "replay/debugger/chains/origin_chain.h"

namespace stopline::parting {

/// Compares the last link of a chain with that of the same element in a run of another layout. Ranks,
/// subscripts, loops and messages differ between such runs, so only statements, values and the conditions
/// just before a store are compared. One object serves all links of a chain. It blocks, as `runs` does.
/// LinkComparison owns it.
class CounterpartComparison {
  public:
    explicit CounterpartComparison(RunPair& runs) : m_runs(runs) {}

    [[nodiscard]] replay::OriginChain compare(const Both<replay::OriginChain>& chains,
                                              const std::function<bool(double good, double bad)>& differs);

  private:
    RunPair& m_runs;
    /// The chain up to the last link that has computed with the value.
    std::optional<replay::OriginChain> m_reader;
};

} // namespace stopline::parting
