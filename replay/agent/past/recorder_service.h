#pragma once

#include "replay/agent/history/history_service.h"
#include "replay/agent/images/flight_service.h"
#include "replay/agent/logs/recent_contributions.h"
#include "replay/agent/past/logged_rank.h"
#include "replay/protocol/commands.h"

namespace stopline::agent {

/// Serves the requests that store a rank's past in files: the images of `save` and of the flight recorder,
/// and a long history. RewindService owns it under DataUse::Rewind and DataUse::Recent. It must exist before
/// the rank starts.
class RecorderService {
  public:
    /// The files of the rank's log must exist.
    RecorderService(LoggedRank& rank, const messages::Config& config);

    /// The long history takes the place of the rank's checkpoints. Call it before the rank starts.
    void keepLongHistory(history::RankSettings settings);
    /// Null unless keepLongHistory() was called.
    [[nodiscard]] HistoryService* longHistory() { return m_longHistory ? &*m_longHistory : nullptr; }
    [[nodiscard]] FlightService& flight() { return *m_flight; }
    [[nodiscard]] bool watchesPause() const;

    /// Ignores commands that are not its own. It calls `adoptCheckpoints` before it looks at the checkpoints.
    void obey(const Command& command, const std::function<void()>& adoptCheckpoints);
    void reaped(pid_t pid, int status);

  private:
    void announceFlightRecorder();

    LoggedRank& m_rank;
    std::optional<RecentContributions> m_contributions; ///< Only DataUse::Recent has them.
    std::optional<FlightService> m_flight;              ///< It always exists after the construction.
    std::optional<HistoryService> m_longHistory;
};

} // namespace stopline::agent
