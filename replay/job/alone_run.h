#pragma once

#include "replay/job/job.h"
#include "replay/job/stored_rank.h"

namespace stopline::replay {

/// Runs one stored rank without gdb. It writes to our standard output and error.
class AloneRun : public QObject {
    Q_OBJECT
  public:
    /// `files` is the rank's STOPLINE_FILES.
    AloneRun(std::shared_ptr<const StoredRank> rank, QByteArray files);

    /// Returns an error message, or an empty string.
    [[nodiscard]] QString start(const QByteArray& input);

  signals:
    void said(const QString& text);
    /// The rank's exit code, 128 + its signal, or 1 if the replay has failed.
    void finished(int exitCode);

  private:
    void onAgent(agent::AgentLink* link);
    void onEnded(agent::AgentLink* link);

    std::shared_ptr<const StoredRank> m_rank;
    QByteArray m_files;
    Installation m_installation = Installation::find();
    std::optional<int> m_exitCode;
    agent::AgentServer m_server;
    QProcess m_agent;
};

} // namespace stopline::replay
