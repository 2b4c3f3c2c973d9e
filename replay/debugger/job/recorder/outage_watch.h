// Knows which ranks of a recorded job cannot be reached, and tells the user.
#pragma once

#include "tracelib/format/types.h"

#include <QElapsedTimer>
#include <QObject>
#include <QTimer>

#include <map>

namespace stopline::replay {

/// RecordingJob owns it, and reports the requests, answers and losses of its links.
class OutageWatch : public QObject {
    Q_OBJECT
  public:
    OutageWatch();

    /// A request has gone to a rank on another host.
    void onAsked(RankId rank);
    void onAnswered(RankId rank);
    void onLost(RankId rank, const QString& host);
    void onRestored(RankId rank);
    /// The rank's recording is complete, or has ended early.
    void forget(RankId rank);
    /// Reports the ranks that have not come back. Call it when the launcher has ended.
    void onJobOver();

    [[nodiscard]] bool isLost(RankId rank) const { return m_lost.contains(rank); }
    /// The network may be the reason why the job shows no progress. Call it regularly.
    [[nodiscard]] bool mayStallJob();

  signals:
    void said(const QString& text);

  private:
    struct Loss {
        QString host;
        bool reported = false;
    };

    void report();

    QElapsedTimer m_clock;
    QTimer m_delay; ///< It collects the ranks of one outage, and outlasts the end of a killed job.
    std::map<RankId, qint64> m_askedAt;
    std::map<RankId, Loss> m_lost;
    std::map<RankId, Loss> m_restored; ///< These have not been reported yet.
    qint64 m_stallsUntil = 0;
};

} // namespace stopline::replay
