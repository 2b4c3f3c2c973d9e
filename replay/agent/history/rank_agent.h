#pragma once

#include "replay/protocol/history/history_protocol.h"

#include <sys/types.h>

namespace stopline::agent {

/// Owns a child process that runs replayRankOfHistory(). The destructor kills the child.
class RankAgent {
  public:
    /// Throws HistoryError.
    RankAgent(const std::string& program, const history::ReplayPlan& plan);
    ~RankAgent();
    RankAgent(const RankAgent&) = delete;
    RankAgent& operator=(const RankAgent&) = delete;

    /// The result is empty while the child runs.
    [[nodiscard]] const std::optional<history::ReplayResult>& result();

  private:
    FileDescriptor m_answer;
    pid_t m_pid = 0;
    std::optional<history::ReplayResult> m_result;
};

} // namespace stopline::agent
