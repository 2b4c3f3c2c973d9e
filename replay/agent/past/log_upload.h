#pragma once

#include "replay/agent/past/logged_rank.h"

namespace stopline::agent {

/// Passes a rank's data log on to the recorder, and frees each part that it has sent. RewindService owns it
/// under DataUse::Store, where no checkpoint needs the log.
class LogUpload {
  public:
    explicit LogUpload(LoggedRank& rank) : m_rank(rank) {}

    /// Sends the part that is new since the last call, and then the log's end.
    void send();

  private:
    LoggedRank& m_rank;
    trace::LogPosition m_sent;
};

} // namespace stopline::agent
