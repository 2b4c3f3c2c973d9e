#pragma once

#include "replay/agent/past/replay_starter.h"

namespace stopline::agent {

/// Decides when the shadows of a rank run: the one that follows a rank which must not fork, and the idle one
/// that takes checkpoints for later moves. RewindService owns it. A shadow starts only if the budget has room
/// for it.
class ShadowService {
  public:
    ShadowService(LoggedRank& rank, const LogBudget& log, RankReplays& replays, BudgetKeeper& budgets,
                  ReplayStarter& starter)
        : m_rank(rank), m_log(log), m_replays(replays), m_budgets(budgets), m_starter(starter) {}

    /// Starts, feeds or stops the following shadow. It never runs without `isAllowed`.
    void follow(bool isAllowed);
    /// Fails the past process and the idle shadow if they compute much longer than the live rank has.
    void checkForEndlessLoops();
    /// Returns false if the plan is only for long gaps between checkpoints, and the rank has none.
    [[nodiscard]] bool wants(const commands::PlanShadow& plan) const {
        return !plan.onlyForLongGaps || mayHaveLongGaps();
    }
    /// Starts the idle shadow's next task, if one is due.
    void advance();
    /// A past process should take checkpoints on its way, because the next move may not wait for a shadow.
    [[nodiscard]] bool wantsApproaches() const { return mayHaveLongGaps() && freeCopies() > 0; }

  private:
    [[nodiscard]] bool mayHaveLongGaps() const;
    /// So many copies of the rank fit beside its lasting checkpoints.
    [[nodiscard]] std::uint64_t freeCopies() const;

    LoggedRank& m_rank;
    const LogBudget& m_log;
    RankReplays& m_replays;
    BudgetKeeper& m_budgets;
    ReplayStarter& m_starter;
    std::int64_t m_liveProcessorTime = 0; ///< It is in nanoseconds, and stays after the rank's end.
};

} // namespace stopline::agent
