#pragma once

#include "replay/agent/past/debug_build.h"
#include "replay/agent/past/logged_rank.h"

namespace stopline::agent {

/// Holds the debug build of a rank, of which there is at most one. RankReplays owns the slot. A build that
/// has failed stays until a query asks for another one.
class DebugBuildSlot {
  public:
    DebugBuildSlot(LoggedRank& rank, std::string gdb, const sigset_t& signalMask)
        : m_rank(rank), m_gdb(std::move(gdb)), m_signalMask(signalMask) {}

    /// Null until the first build is selected.
    [[nodiscard]] DebugBuild* get() const { return m_build.get(); }
    /// Starts the build of a query, if it is new. The result completes "rank N ...", and is empty if the
    /// query can go ahead. `limits` are those of the job's own checkpoints.
    [[nodiscard]] std::string select(const seek::Query& query, const RetentionLimits& limits);
    /// Keeps the build's checkpoints within their share of those limits, and sends its answers.
    void update(RetentionLimits limits);

  private:
    [[nodiscard]] std::string whyImpossible() const;

    LoggedRank& m_rank;
    std::string m_gdb;
    sigset_t m_signalMask;
    std::unique_ptr<DebugBuild> m_build;
};

} // namespace stopline::agent
