#pragma once

#include "replay/protocol/history/history_protocol.h"

#include <sys/types.h>

namespace stopline::agent {

/// A child process that runs replayRankOfHistory(). Destroying it kills that.
class RankAgent {
  public:
    /// Throws HistoryError.
    RankAgent(const std::string& program, history::ReplayPlan plan);
    ~RankAgent();
    RankAgent(const RankAgent&) = delete;
    RankAgent& operator=(const RankAgent&) = delete;

    /// Nothing while it runs.
    [[nodiscard]] const std::optional<history::ReplayResult>& result();

  private:
    FileDescriptor m_answer;
    pid_t m_pid = 0;
    std::optional<history::ReplayResult> m_result;
};

} // namespace stopline::agent
