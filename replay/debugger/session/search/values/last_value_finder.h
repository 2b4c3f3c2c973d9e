#pragma once

#include "gdbmi/base/tasks/task_group.h"
#include "replay/debugger/session/api/last_value_api.h"
#include "replay/protocol/register_protocol.h"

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

    Task<OptimisedVariables> find(RankId rank, FrameId frame, QString expression, Progress progress) override;
    void cancel(RankId rank) override;
    /// During a search. It finds nothing unless the expression is a variable or member outside memory.
    Task<Found> findStart(RankId rank, const QString& expression);
    /// During a search; see withLastOperands().
    Task<Found> findOperands(RankId rank, const QString& expression);

  private:
    struct Job;
    Task<Found> search(std::shared_ptr<Job> job);
    Task<> recover(Job& job);
    Task<std::vector<seek::LastValue>> askSeeker(Job& job, const seek::Mark& mark);

    const RankTable& m_ranks;
    const SearchOperation& m_search;
    VariableInspector& m_inspector;
    std::vector<std::weak_ptr<Job>> m_jobs; ///< of find()
};

} // namespace stopline::replay
