#pragma once

#include "replay/debugger/session/api/uses.h"

#include <QDeadlineTimer>
#include <QTimer>

namespace stopline::app {

/// Turns the job's output into whole lines that start with their rank, as in "[3] text". StatusEvents and
/// JobReporter each own one.
class OutputLines : public QObject {
    Q_OBJECT
  public:
    explicit OutputLines(replay::Uses<replay::ControlApi> session);
    /// Passes on the output that has no line end yet. That also happens shortly after it was written.
    void flush();

  signals:
    /// The text lacks the last line end. `stream` is 1 or 2.
    void ready(int stream, const QString& lines);

  private:
    struct PartialLine {
        QByteArray bytes;
        QDeadlineTimer due;
    };

    void passOverdueLines();
    void onOutput(RankId rank, int stream, const QByteArray& bytes);
    void pass(RankId rank, int stream, const QByteArray& lines);

    replay::Uses<replay::ControlApi> m_session;
    QTimer m_due;
    std::map<std::pair<RankId, int>, PartialLine> m_partialLines; ///< It is indexed by rank and stream.
};

} // namespace stopline::app
