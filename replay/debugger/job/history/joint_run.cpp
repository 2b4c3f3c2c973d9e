#include "replay/debugger/job/history/joint_run.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/debugger/job/history/replay_launch.h"
#include "replay/protocol/wire.h"

#include <QDir>
#include <QFile>

#include <csignal>
#include <sys/prctl.h>
#include <unistd.h>

namespace stopline::replay {

using namespace Qt::StringLiterals;

JointRun::JointRun(QString folder, QStringList launcher)
    : m_folder(std::move(folder)), m_launcher(std::move(launcher)) {
    m_process.setProcessChannelMode(QProcess::MergedChannels);
    m_process.setStandardInputFile(QProcess::nullDevice());
    m_process.setChildProcessModifier([] {
        ::setpgid(0, 0); // Ctrl+C is for Stopline
        ::prctl(PR_SET_PDEATHSIG, SIGTERM);
    });
    connect(&m_process, &QProcess::readyRead, this, &JointRun::readOutput);
    connect(&m_process, &QProcess::finished, this, [this] {
        m_failure = readResults();
        emit finished();
    });
}

JointRun::~JointRun() {
    constexpr int kLauncherPatienceMs = 40'000;
    m_process.disconnect(this);
    m_process.terminate();
    if (m_process.state() != QProcess::NotRunning && !m_process.waitForFinished(kLauncherPatienceMs)) {
        m_process.kill();
        m_process.waitForFinished();
    }
}

QString JointRun::start(const history::JointPlan& plan) {
    m_ranks = plan.hostOfRank.size();
    const std::string bytes = wire::encode(plan);
    QFile file(QDir(m_folder).filePath(QString::fromLatin1(history::kJointPlanFile)));
    if (!file.open(QIODevice::WriteOnly, QFile::ReadOwner | QFile::WriteOwner) ||
        file.write(bytes.data(), std::ssize(bytes)) != std::ssize(bytes) || !file.flush()) {
        return u"%1 cannot be written (%2)"_s.arg(file.fileName(), file.errorString());
    }
    file.close();
    const ReplayLaunch launch =
        ReplayLaunch::of(m_launcher, QProcessEnvironment::systemEnvironment(), m_ranks);
    m_process.setProcessEnvironment(launch.environment);
    QStringList command = launch.words;
    command << fromNative(plan.agent) << QString::fromLatin1(history::kReplayGroupOption) << m_folder;
    m_process.start(command.first(), command.mid(1));
    return m_process.waitForStarted()
               ? QString()
               : u"%1 cannot be started (%2)"_s.arg(command.first(), m_process.errorString());
}

bool JointRun::terminate() {
    m_process.terminate();
    return m_process.state() != QProcess::NotRunning;
}

void JointRun::readOutput() {
    constexpr qsizetype kMostLines = 20;
    while (m_process.canReadLine()) {
        const QString line = QString::fromLocal8Bit(m_process.readLine()).trimmed();
        // A launcher can put a label before each line.
        if (const QString word = QString::fromLatin1(history::kProgressWord); line.contains(word)) {
            m_progress = line.section(word, -1).toInt() / 1000.0;
        } else if (!line.isEmpty() && !m_lastLines.contains(line)) {
            m_lastLines << line;
            m_lastLines.remove(0, std::max<qsizetype>(m_lastLines.size() - kMostLines, 0));
        }
    }
}

QString JointRun::readResults() {
    readOutput();
    for (int group = 0; m_results.size() < m_ranks; ++group) {
        QFile file(
            QDir(m_folder).filePath(QString::fromLatin1(history::kGroupResultFile) + QString::number(group)));
        const auto result = wire::decode<history::GroupResult>(
            file.open(QIODevice::ReadOnly) ? file.readAll().toStdString() : std::string());
        if (!result || std::size_t(result->firstRank) != m_results.size()) {
            const QString name = m_launcher.value(0, u"its agent"_s);
            const QString end = m_process.exitStatus() == QProcess::CrashExit
                                    ? u"%1 was killed"_s.arg(name)
                                    : u"%1 has exited with code %2"_s.arg(name).arg(m_process.exitCode());
            return m_lastLines.isEmpty()
                       ? u"the replay has no result, because "_s + end
                       : u"the replay has no result:\n  %1\n%2"_s.arg(m_lastLines.join(u"\n  "), end);
        }
        if (!result->error.empty()) {
            return fromNative(result->error);
        }
        m_results.insert(m_results.end(), result->ranks.begin(), result->ranks.end());
        if (result->starvedRank >= 0 && !m_starvation) {
            m_starvation = {.rank = result->starvedRank, .channel = result->awaited};
        }
    }
    return {};
}

} // namespace stopline::replay
