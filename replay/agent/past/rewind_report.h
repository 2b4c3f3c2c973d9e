#pragma once

#include "replay/agent/past/budget_keeper.h"
#include "replay/agent/plans/common_ticks.h"

namespace stopline::agent {

/// Tells the debugger about a rank's checkpoints, and about the state of its log and budgets. RewindService
/// owns it.
class RewindReport {
  public:
    RewindReport(const LoggedRank& rank, const LogBudget& log, const BudgetKeeper& budgets,
                 const ShadowFollower& follower)
        : m_rank(rank), m_log(log), m_budgets(budgets), m_follower(follower) {}

    /// Sends only the parts that have changed since the last call.
    void send(Report report = Report::Exact);

  private:
    /// The size of a running rank's log is measured once a second in routine reports.
    std::uint64_t logBytes(Report report);

    const LoggedRank& m_rank;
    const LogBudget& m_log;
    const BudgetKeeper& m_budgets;
    const ShadowFollower& m_follower;
    std::string m_lastReport;
    std::string m_lastCheckpoints;
    CommonTicks m_sizeTicks{std::chrono::seconds(1)};
    std::uint64_t m_logBytes = 0;
    std::uint64_t m_calls = 0; ///< The log had this many calls at the last report.
};

} // namespace stopline::agent
