#pragma once

#include "gdbmi/base/tasks/task_group.h"
#include "replay/debugger/session/api/last_value_api.h"
#include "replay/protocol/register_protocol.h"

#include <map>

namespace stopline::replay {

class RankTable;
class SearchOperation;
class VariableInspector;

/// Implements LastValueApi. gdb names the variables, the seeker finds their last values, and gdb then checks
/// those against the source. PastValueSearch and ValueLocator each own one.
class LastValueFinder final : public LastValueApi {
  public:
    /// The start of a chain for a variable that is to be followed.
    struct Start {
        QString kind; ///< See Scalar::kind.
        seek::HeldValue held = {};
        bool current = false; ///< The variable is not optimised out.
    };
    struct Found {
        OptimisedVariables variables;
        std::vector<Start> starts = {}; ///< There is one for each of `variables.last`.
    };

    LastValueFinder(const RankTable& ranks, const SearchOperation& search, VariableInspector& inspector)
        : m_ranks(ranks), m_search(search), m_inspector(inspector) {}

    Task<OptimisedVariables> find(RankId rank, FrameId frame, QString expression, Progress progress) override;
    void cancel(RankId rank) override;
    /// Call it during a search. It finds nothing unless the expression is a variable or member outside
    /// memory.
    Task<Found> findStart(RankId rank, const QString& expression);
    /// Call it during a search; see withLastOperands().
    Task<Found> findOperands(RankId rank, const QString& expression);

  private:
    struct Job;
    Task<Found> search(std::shared_ptr<Job> job);
    Task<> recover(Job& job);
    Task<std::vector<seek::LastValue>> askSeeker(Job& job, const seek::Mark& mark);

    const RankTable& m_ranks;
    const SearchOperation& m_search;
    VariableInspector& m_inspector;
    std::map<RankId, std::vector<std::weak_ptr<Job>>> m_jobs; ///< These are the jobs of find().
};

} // namespace stopline::replay
