#pragma once

#include "replay/agent/past/shadow_service.h"

namespace stopline::agent {

/// Serves Channel::Past. It starts a past process if the host has room for it, and hands the debugger's
/// frames to that process. RewindService owns it. Each request for a process gets a State frame, even if it
/// fails.
///
/// In all members, `live` is the live rank, or 0 after its end.
class PastService {
  public:
    PastService(LoggedRank& rank, RankReplays& replays, BudgetKeeper& budgets, ReplayStarter& starter,
                const ShadowService& shadows)
        : m_rank(rank), m_replays(replays), m_budgets(budgets), m_starter(starter), m_shadows(shadows) {}

    /// `bytes` are an inner frame, whose incarnation is the number of a past process.
    void handle(std::string_view bytes, pid_t live);
    /// So many ranks of this host take part in the next move.
    void expectMovers(std::uint64_t count) { m_movers = count; }
    /// Starts gdb ahead of the first move, if the host has ample room.
    void warmUpGdb(pid_t live);

  private:
    void start(std::uint32_t number, const messages::PastConfig& config, pid_t live);
    [[nodiscard]] std::string shortageAt(std::uint64_t event);

    LoggedRank& m_rank;
    RankReplays& m_replays;
    BudgetKeeper& m_budgets;
    ReplayStarter& m_starter;
    const ShadowService& m_shadows;
    std::uint64_t m_movers = 1;
};

} // namespace stopline::agent
