#pragma once

#include "replay/analyses/checks/findings/one_sided/watch_plan.h"
#include "replay/model/recording/recording_reader.h"

#include <QTemporaryFile>

namespace stopline::app {

/// One replay of a rank with a watch file. The constructor runs it to its end, in the event loop.
class WatchedReplay {
  public:
    WatchedReplay(const QString& path, const replay::RecordingFile& file, RankId rank,
                  const replay::WatchPlan& plan);

    /// The tables have no header if the file could not be made.
    [[nodiscard]] const trace::WatchTables& tables() const { return m_tables; }
    /// Returns why the replay did not pass the last watch. The result is empty if it did.
    [[nodiscard]] const QString& problem() const { return m_problem; }
    [[nodiscard]] bool interrupted() const { return m_interrupted; }

  private:
    [[nodiscard]] bool writeFile(const replay::WatchPlan& plan);
    void run(const QString& path, const replay::RecordingFile& file, RankId rank);

    QTemporaryFile m_file;
    trace::WatchTables m_tables;
    QString m_problem;
    bool m_interrupted = false;
};

} // namespace stopline::app
