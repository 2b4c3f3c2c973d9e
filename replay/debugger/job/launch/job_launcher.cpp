#include "replay/debugger/job/launch/job_launcher.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/process/process_tree.h"
#include "replay/debugger/job/launch/launch_plan.h"
#include "replay/debugger/launcher/launcher_start.h"

#include <QLoggingCategory>

#include <csignal>
#include <utility>

namespace stopline::replay {

Q_LOGGING_CATEGORY(logLauncher, "stopline.job", QtWarningMsg)

JobLauncher::JobLauncher() {
    connect(&m_server, &agent::AgentServer::agentConnected, this, &JobLauncher::agentConnected);
    connect(&m_server, &agent::AgentServer::rejected, this,
            [](const QString& why) { qCInfo(logLauncher) << "rejected:" << why; });
    connect(&m_process, &QProcess::started, this, [this] { m_pid = m_process.processId(); });
    connect(&m_process, &QProcess::finished, this, &JobLauncher::finished);
    connect(&m_process, &QProcess::errorOccurred, this, [this](QProcess::ProcessError error) {
        if (error == QProcess::FailedToStart) {
            emit failedToStart(agent::launcherOf(m_process), m_process.errorString());
        }
    });
}

JobLauncher::~JobLauncher() {
    m_process.disconnect(this); // its destructor reports the end that it causes
}

void JobLauncher::captureOutput() {
    m_process.setProcessChannelMode(QProcess::SeparateChannels);
    connect(&m_process, &QProcess::readyReadStandardOutput, this,
            [this] { emit output(1, m_process.readAllStandardOutput()); });
    connect(&m_process, &QProcess::readyReadStandardError, this,
            [this] { emit output(2, m_process.readAllStandardError()); });
}

QString JobLauncher::listen(const agent::ListenAddress& address) {
    return m_server.listen(address);
}

void JobLauncher::prepare(const LaunchSpec& spec) {
    prepareLauncher(m_process, spec, m_server);
}

void JobLauncher::start(const QString& program, const QStringList& arguments) {
    STOPLINE_ASSERT(!isRunning(), "a job has one launcher");
    agent::startLauncher(m_process, program, arguments);
}

void JobLauncher::startUnder(const QStringList& supervisor, const QString& program,
                             const QStringList& arguments) {
    STOPLINE_ASSERT(!isRunning(), "a job has one launcher");
    m_isSupervised = true;
    m_process.start(supervisor.first(), supervisor.sliced(1) + QStringList(program) + arguments);
}

qint64 JobLauncher::launcherPid() const {
    if (!m_isSupervised) {
        return m_pid;
    }
    const std::vector<pid_t> children = process::childrenOf(static_cast<pid_t>(m_pid));
    return children.empty() ? 0 : children.front();
}

void JobLauncher::sendSignal(int signal) const {
    if (isRunning() && m_pid > 0) {
        ::kill(static_cast<pid_t>(m_pid), signal);
    }
}

void JobLauncher::endAndWait(int patienceMs) {
    constexpr int kKillMs = 1000;
    if (!isRunning()) {
        return;
    }
    // The agents end their ranks when their connections close, and the launcher follows its agents.
    stopListening();
    m_process.terminate();
    if (!m_process.waitForFinished(patienceMs)) {
        m_process.kill();
        m_process.waitForFinished(kKillMs);
    }
}

void JobLauncher::markOver() {
    m_isOver = true;
    stopListening();
}

bool JobLauncher::removeSessionDirectory() {
    if (m_pid <= 0) {
        return false;
    }
    removeLauncherDirectory(std::exchange(m_pid, 0));
    return true;
}

} // namespace stopline::replay
