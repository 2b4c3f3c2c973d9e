#pragma once

#include "replay/debugger/job/job.h"
#include "replay/debugger/job/stored/hang_watch.h"
#include "replay/debugger/job/stored/stored_rank.h"

namespace stopline::replay {

/// Runs one stored rank without gdb. It writes to our standard output and error. Its creator owns it, and it
/// owns the process of the rank's agent.
class AloneRun : public QObject {
    Q_OBJECT
  public:
    /// `files` is the rank's STOPLINE_FILES.
    AloneRun(std::shared_ptr<const StoredRank> rank, QByteArray files);

    /// Hides a replay that only Stopline looks at. It adds these variables to the environment, and discards
    /// the output.
    void setHidden(QVector<std::pair<QString, QString>> environment) { m_hidden = std::move(environment); }
    /// Keeps the output of a hidden replay in these files.
    void setOutputFiles(QString output, QString errors) {
        m_outputFiles = {std::move(output), std::move(errors)};
    }
    /// Tells of a long silence with waits(), and ends a replay that hangs. `recorded` is the job's duration.
    void watchForHang(std::chrono::nanoseconds recorded) { m_hang.emplace(recorded); }
    /// Ends the rank. finished() follows.
    void kill();
    void killAndWait();
    /// After finished(): the number of logged calls that the rank has completed.
    [[nodiscard]] quint64 replayedCalls() const { return m_replayedCalls; }
    /// Returns true if the rank has run to its end, but has shown a sign of a difference on the way.
    [[nodiscard]] bool mayDiffer() const { return !m_difference.isEmpty(); }
    /// Describes that sign. It completes "rank N ...".
    [[nodiscard]] const QString& difference() const { return m_difference; }
    /// The replay has ended because it took another way than the recorded run.
    [[nodiscard]] bool hasDiverged() const { return m_hasDiverged; }
    /// Returns an error message, or an empty string.
    [[nodiscard]] QString start(const QByteArray& input);

  signals:
    void said(const QString& text);
    void waits(const QString& text);
    /// The rank's exit code, 128 + its signal, or 1 if the replay has failed.
    void finished(int exitCode);

  private:
    void onAgent(agent::AgentLink* link);
    void lookForHang(agent::AgentLink* link);
    void onEnded(agent::AgentLink* link);

    std::shared_ptr<const StoredRank> m_rank;
    QByteArray m_files;
    std::optional<QVector<std::pair<QString, QString>>> m_hidden;
    std::pair<QString, QString> m_outputFiles{QProcess::nullDevice(), QProcess::nullDevice()};
    Installation m_installation = Installation::find();
    std::optional<int> m_exitCode;
    std::optional<HangWatch> m_hang;
    quint64 m_replayedCalls = 0;
    QString m_difference;
    bool m_hasDiverged = false;
    JobLauncher m_launcher; ///< Its process is the agent.
};

} // namespace stopline::replay
