#pragma once

#include "replay/agent/past/budget_keeper.h"

namespace stopline::agent {

/// Hands each query of the debugger to the program that can answer it: the seeker, the verifier, or the
/// seeker of a debug build. RewindService owns it. It refuses a query for whose replays the host has no room.
class QueryService {
  public:
    QueryService(LoggedRank& rank, RankReplays& replays, BudgetKeeper& budgets)
        : m_rank(rank), m_replays(replays), m_budgets(budgets) {}

    /// `query` is an encoded seek::Query. `live` is the live rank, or 0 after its end.
    void ask(std::uint64_t number, std::string_view query, pid_t live);

  private:
    LoggedRank& m_rank;
    RankReplays& m_replays;
    BudgetKeeper& m_budgets;
};

} // namespace stopline::agent
