#pragma once

#include "replay/analyses/comparison/differences/run_pair.h"
#include "replay/debugger/chains/origin_chain.h"

#include <deque>

namespace stopline::parting {

[[nodiscard]] replay::FaultVerdict verdictOn(const Statement& statement, const std::string& function,
                                             const QString& reason, bool certain = true);

/// The changed statements near a chain, for the case that it ends without proving one of them wrong.
/// LinkComparison owns it.
class Suspects {
  public:
    explicit Suspects(RunPair& runs) : m_runs(runs) {}

    /// The chain has passed these statements, the nearest first, inside these calls.
    void pass(Run run, const seek::SourceStack& statements, const seek::SourceStack& callers);
    void beginLink() { m_links.emplace_front(); }
    /// With `anywhere`, it also looks at the earlier links, and at the callers' functions.
    [[nodiscard]] std::optional<replay::FaultVerdict> nearest(bool anywhere);

  private:
    using Passed = std::pair<Run, seek::SourceFrame>;
    struct Link {
        std::vector<Passed> statements;
        std::vector<Passed> callers; ///< The innermost caller comes first.
    };
    [[nodiscard]] std::optional<replay::FaultVerdict> changedAmong(const std::vector<Passed>& passed);
    [[nodiscard]] std::optional<replay::FaultVerdict> inFunctionsOf(const std::vector<Passed>& passed);
    /// Returns the changed statements, with the names of their functions.
    [[nodiscard]] const std::vector<std::pair<Statement, std::string>>& changes();

    RunPair& m_runs;
    std::deque<Link> m_links; ///< The latest first.
    std::optional<std::vector<std::pair<Statement, std::string>>> m_changes;
};

} // namespace stopline::parting
