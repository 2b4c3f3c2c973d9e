// Tells the job's log when ranks keep less of their past than the flight recorder was asked to.
#pragma once

#include "replay/debugger/link/agent_link.h"
#include "replay/protocol/kept_history.h"

#include <QCoreApplication>

#include <chrono>
#include <functional>
#include <set>

namespace stopline::replay {

/// The ranks of a job are mostly alike, so each kind of notice is given for the first rank only.
/// FlightRecorder owns this object.
class HistoryNotices {
    Q_DECLARE_TR_FUNCTIONS(HistoryNotices)

  public:
    HistoryNotices(std::chrono::milliseconds wanted, std::function<void(const QString&)> say)
        : m_wanted(wanted), m_say(std::move(say)) {}

    void watch(RankId rank, agent::AgentLink* link);

  private:
    void onLimit(RankId rank, const agent::RewindState& state);
    void onReport(RankId rank, const agent::KeptHistory& kept);
    [[nodiscard]] static QString remedyText(const agent::KeptHistory& kept, const QString& goal);

    std::chrono::milliseconds m_wanted;
    std::function<void(const QString&)> m_say;
    std::set<trace::DataLimit> m_toldLimits;
    /// Each cause is paired with whether no history was left.
    std::set<std::pair<agent::KeptHistory::Cause, bool>> m_toldLosses;
    std::uint64_t m_toldRankBytes = 0; ///< This size has been reported as too large.
    QObject m_connections;
};

} // namespace stopline::replay
