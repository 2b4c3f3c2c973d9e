#pragma once

#include "replay/debugger/job/launch_spec.h"
#include "replay/debugger/link/agent_link.h"

#include <QObject>
#include <QProcess>

namespace stopline::replay {

/// The process that starts the agents of one job, and the server to which those agents connect. For a stored
/// rank that runs alone, that process is the agent itself.
///
/// Job, RecordingJob and AloneRun each own one, and decide when the job ends. They call listen(), prepare()
/// and one of the start functions, in that order. The destructor kills a launcher that still runs, and emits
/// nothing.
class JobLauncher : public QObject {
    Q_OBJECT
  public:
    JobLauncher();
    ~JobLauncher() override;

    /// For the launcher's input, output and exit status.
    [[nodiscard]] QProcess& process() { return m_process; }
    [[nodiscard]] const QProcess& process() const { return m_process; }
    [[nodiscard]] const agent::AgentServer& server() const { return m_server; }

    /// The launcher's output goes to output().
    void captureOutput();
    /// Returns an error message, or an empty string.
    [[nodiscard]] QString listen(const agent::ListenAddress& address);
    /// Sets the launcher's environment, directory and input.
    void prepare(const LaunchSpec& spec);
    void start(const QString& program, const QStringList& arguments);
    /// The command `supervisor` gets the launcher's command as further arguments, and runs it as its only
    /// child.
    void startUnder(const QStringList& supervisor, const QString& program, const QStringList& arguments);

    [[nodiscard]] bool isRunning() const { return m_process.state() != QProcess::NotRunning; }
    /// The process that was started, which may be a supervisor. It is 0 before the start.
    [[nodiscard]] qint64 pid() const { return m_pid; }
    /// The launcher itself, also under a supervisor. It is 0 if the supervisor has no child.
    [[nodiscard]] qint64 launcherPid() const;
    /// Does nothing unless the process runs.
    void sendSignal(int signal) const;
    /// Agents that have not connected yet find nobody, and end.
    void stopListening() { m_server.close(); }
    /// Asks the launcher to end, and blocks until it has. It is killed after `patienceMs`.
    void endAndWait(int patienceMs);

    /// Notes that the launcher has ended or will never start. Agents that have lost their connections cannot
    /// return.
    void markOver();
    [[nodiscard]] bool isOver() const { return m_isOver; }
    /// Open MPI removes its session directory itself, unless it is ended at a bad moment. Call this after the
    /// launcher's end. Returns false if no launcher has started since the last call.
    bool removeSessionDirectory();

  signals:
    /// The receiver takes the link over, and configures it.
    void agentConnected(stopline::agent::AgentLink* link);
    void output(int stream, const QByteArray& bytes); ///< The stream is 1 or 2.
    /// `launcher` is the name that the user has typed. finished() does not follow.
    void failedToStart(const QString& launcher, const QString& reason);
    void finished();

  private:
    agent::AgentServer m_server;
    QProcess m_process;
    qint64 m_pid = 0;
    bool m_isSupervised = false;
    bool m_isOver = false;
};

} // namespace stopline::replay
