#pragma once

#include "replay/agent/past/rewind_report.h"

namespace stopline::agent {

/// Prepares the replays of the job's own program for which somebody waits. RewindService owns it.
class ReplayStarter {
  public:
    ReplayStarter(LoggedRank& rank, IdleShadow& shadow, BudgetKeeper& budgets, RewindReport& report)
        : m_rank(rank), m_shadow(shadow), m_budgets(budgets), m_report(report) {}

    /// Returns a process that has not started yet, or null without memory. The idle shadow gives way to it.
    /// The checkpoints are then up to date, and the debugger knows them.
    [[nodiscard]] std::unique_ptr<ReplayProcess> prepare();

  private:
    LoggedRank& m_rank;
    IdleShadow& m_shadow;
    BudgetKeeper& m_budgets;
    RewindReport& m_report;
};

} // namespace stopline::agent
