#pragma once

#include "gdbmi/agent/protocol/register_protocol.h"
#include "replay/session/api/last_value_api.h"

namespace stopline::replay {

class RankTable;
class SearchOperation;
class VariableInspector;

/// gdb names the variables, the seeker finds their last values, and gdb then checks those against the source.
class LastValueFinder final : public LastValueApi {
  public:
    /// For a variable that is to be followed.
    struct Start {
        QString kind; ///< as in Scalar
        seek::HeldValue held = {};
        bool current = false; ///< it is not optimised out
    };
    struct Found {
        OptimisedVariables variables;
        std::vector<Start> starts = {}; ///< one for each of `variables.last`
    };

    LastValueFinder(const RankTable& ranks, const SearchOperation& search, VariableInspector& inspector)
        : m_ranks(ranks), m_search(search), m_inspector(inspector) {}

    void find(RankId rank, FrameId frame, const QString& expression, const Progress& progress,
              const ResultHandler<OptimisedVariables>& handler) override;
    void cancel(RankId rank) override;
    /// During a search. It finds nothing unless the expression is a variable or member outside memory.
    void findStart(RankId rank, const QString& expression, const ResultHandler<Found>& handler);

  private:
    struct Job;
    void begin(const std::shared_ptr<Job>& job);
    void askSeeker(const std::shared_ptr<Job>& job, const seek::Mark& mark);
    void describe(const std::shared_ptr<Job>& job, const std::vector<seek::LastValue>& values);

    const RankTable& m_ranks;
    const SearchOperation& m_search;
    VariableInspector& m_inspector;
    std::vector<std::weak_ptr<Job>> m_jobs;
};

} // namespace stopline::replay
