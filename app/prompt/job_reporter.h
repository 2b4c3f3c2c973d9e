#pragma once

#include "app/batch/output_lines.h"
#include "replay/debugger/session/api/uses.h"

#include <QTimer>

namespace stopline::app {

/// Turns the output and the stops of a job into lines as they happen. Ranks that stop alike share a line. The
/// prompt and RunWatchers each own one.
class JobReporter : public QObject {
    Q_OBJECT
  public:
    using Access = replay::Uses<replay::RankApi, replay::ControlApi, replay::FindingApi, replay::MemoryApi>;

    explicit JobReporter(Access session);
    /// Reports everything that has happened, including output without a line end.
    void flush();
    /// While `held` returns true, stops are reported only by flush(). They may not be final.
    void setHeld(std::function<bool()> held) { m_held = std::move(held); }

  signals:
    void text(const QString& lines);
    void shownRankStopped();
    void stopsReported();

  private:
    void onRankChanged(RankId rank);
    void flushSoon();

    Access m_session;
    QTimer m_due;
    std::function<bool()> m_held;
    OutputLines m_output;
    std::map<RankId, QString> m_reported; ///< The reported stops of the ranks that have not run since.
};

} // namespace stopline::app
