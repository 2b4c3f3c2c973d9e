#pragma once

#include "replay/session/api/uses.h"

#include <QTimer>

namespace stopline::app {

/// Turns the output and the stops of a job into lines as they happen. Ranks that stop alike share a line.
class JobReporter : public QObject {
    Q_OBJECT
  public:
    using Access = replay::Uses<replay::RankApi, replay::ControlApi, replay::FindingApi>;

    explicit JobReporter(Access session);
    /// Reports everything that has happened, including output without a line end.
    void flush();

  signals:
    void text(const QString& lines);
    void shownRankStopped();

  private:
    void onOutput(RankId rank, int stream, const QByteArray& bytes);
    void onRankChanged(RankId rank);
    void printOutput(RankId rank, const QByteArray& lines);
    void flushSoon();

    Access m_session;
    QTimer m_due;
    std::map<std::pair<RankId, int>, QByteArray> m_partialLines; ///< by rank and stream
    std::map<RankId, QString> m_reported;                        ///< of the ranks that have not run since
};

} // namespace stopline::app
