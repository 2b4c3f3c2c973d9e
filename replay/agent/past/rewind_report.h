#pragma once

#include "replay/agent/past/budget_keeper.h"

namespace stopline::agent {

/// Tells the debugger about a rank's checkpoints, and about the state of its log and budgets. RewindService
/// owns it.
class RewindReport {
  public:
    RewindReport(const LoggedRank& rank, const LogBudget& log, const BudgetKeeper& budgets,
                 const ShadowFollower& follower)
        : m_rank(rank), m_log(log), m_budgets(budgets), m_follower(follower) {}

    /// Sends only the parts that have changed since the last call.
    void send();

  private:
    const LoggedRank& m_rank;
    const LogBudget& m_log;
    const BudgetKeeper& m_budgets;
    const ShadowFollower& m_follower;
    std::string m_lastReport;
    std::string m_lastCheckpoints;
};

} // namespace stopline::agent
