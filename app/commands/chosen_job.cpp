#include "app/commands/chosen_job.h"

#include "app/commands/process_session.h"
#include "app/commands/record_main.h"
#include "gdbmi/base/process/descriptors.h"
#include "replay/debugger/job/launch/input_tee.h"
#include "replay/debugger/job/launch/signal_relay.h"
#include "replay/debugger/job/recorder/private_contents.h"
#include "replay/debugger/launcher/launcher.h"

#include <QJsonArray>
#include <QStandardPaths>

#include <csignal>
#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

constexpr std::array kEndingSignals{SIGINT, SIGTERM, SIGHUP, SIGQUIT};
volatile std::sig_atomic_t searchInterrupted = 0;

/// For execve().
class WordArray {
  public:
    explicit WordArray(const QStringList& words) {
        std::ranges::transform(words, std::back_inserter(m_bytes), &QFile::encodeName);
        std::ranges::transform(m_bytes, std::back_inserter(m_pointers),
                               [](QByteArray& one) { return one.data(); });
        m_pointers.push_back(nullptr);
    }
    [[nodiscard]] char* const* get() const { return m_pointers.data(); }

  private:
    QByteArrayList m_bytes;
    std::vector<char*> m_pointers;
};

/// What a pipe, a here-document or a file gives the job, until it ends or pauses.
void copyStandardInput(const QString& path) {
    constexpr int kPauseMs = 1000;
    QFile copy(path);
    std::array<char, 1 << 16> bytes{};
    pollfd input{STDIN_FILENO, POLLIN, 0};
    for (const bool open = copy.open(QIODevice::WriteOnly);
         open && copy.size() < replay::InputTee::kMostBytes && ::poll(&input, 1, kPauseMs) > 0;) {
        const ssize_t got = ::read(STDIN_FILENO, bytes.data(), bytes.size());
        if (got <= 0 || copy.write(bytes.data(), got) != got) {
            break;
        }
    }
}

} // namespace

bool offerJob(const JobPost& post, int number, const QStringList& command, const QString& choice) {
    bool byNumber = false;
    const int wanted = choice.toInt(&byNumber);
    QJsonObject job{{u"words"_s, QJsonArray::fromStringList(command)}};
    const bool chosen = byNumber ? number == wanted : command.join(u' ').contains(choice);
    if (chosen) {
        const QFileInfo file(
            QFile::symLinkTarget(QString::fromStdString(process::ownDescriptorLink(STDIN_FILENO))));
        if (!file.isFile()) {
            copyStandardInput(post.pathOf(u"input"_s));
        }
        job[u"input"] = file.isFile() ? file.filePath() : post.pathOf(u"input"_s);
        job[u"directory"] = QDir::currentPath();
        job[u"environment"] =
            QJsonArray::fromStringList(QProcessEnvironment::systemEnvironment().toStringList());
    }
    const std::vector<pid_t> sessions = sessionsBelowStopline();
    post.post(job);
    if (chosen) {
        post.awaitEnd();
        killProcessSessions(sessions); // the debugger may have been killed, and knows only the first one
    }
    return chosen;
}

ChosenJob::~ChosenJob() {
    if (m_suspended) {
        killProcessSessions({m_command});
    } else if (m_command > 0) {
        ::kill(-m_command, SIGTERM);
        ::kill(-m_command, SIGCONT);
    }
}

/// The command gets a session of its own, and so no terminal. Standard output is the debugger's.
QString ChosenJob::start(const replay::LaunchSpec& launch) {
    const QString name = launch.command.first();
    const QString program = name.contains(u'/') ? QDir(launch.workingDirectory).absoluteFilePath(name)
                                                : QStandardPaths::findExecutable(name);
    if (!QFileInfo(program).isExecutable() || !QFileInfo(program).isFile()) {
        return u"%1 is not an executable program or script. Check its path and its permissions."_s.arg(name);
    }
    QProcessEnvironment environment = QProcessEnvironment::systemEnvironment();
    for (const auto& [variable, value] : launch.environment) {
        environment.insert(variable, value);
    }
    const WordArray paths({program, launch.inputFile.isEmpty() ? u"/dev/null"_s : launch.inputFile,
                           QDir(launch.workingDirectory).absolutePath()});
    const WordArray words(launch.command);
    const WordArray variables(m_exchange.trapping(environment).toStringList());
    m_command = ::fork();
    if (m_command == 0) {
        replay::SignalRelay::restoreInheritedActions();
        const int input = ::open(paths.get()[1], O_RDONLY | O_CLOEXEC);
        if (input >= 0 && ::setsid() >= 0 && ::dup2(input, STDIN_FILENO) >= 0 &&
            ::dup2(STDERR_FILENO, STDOUT_FILENO) >= 0 && ::chdir(paths.get()[2]) == 0) {
            ::execve(paths.get()[0], words.get(), variables.get());
        }
        std::perror(paths.get()[0]);
        ::_exit(127);
    }
    return m_command > 0 ? QString() : u"%1 cannot be started: %2."_s.arg(name, qt_error_string(errno));
}

QString ChosenJob::find(CommandLine& line) {
    if (QString wrong = m_exchange.problem().isEmpty() ? start(line.launch) : m_exchange.problem();
        !wrong.isEmpty()) {
        return wrong;
    }
    std::array<sighandler_t, kEndingSignals.size()> before{};
    std::ranges::transform(kEndingSignals, before.begin(), [](int signal) {
        return std::signal(signal, [](int) { searchInterrupted = 1; });
    });
    std::map<int, QString> others;
    std::optional<QJsonObject> chosen;
    for (bool ended = false; !chosen && !ended && searchInterrupted == 0; ::poll(nullptr, 0, 20)) {
        siginfo_t status{}; // the zombie keeps the number of its group
        ended =
            ::waitid(P_PID, id_t(m_command), &status, WEXITED | WNOHANG | WNOWAIT) != 0 || status.si_pid != 0;
        for (int number = 1, count = m_exchange.jobCount(); number <= count && !chosen; ++number) {
            const QJsonObject job = others.contains(number) ? QJsonObject() : m_exchange.postOf(number);
            replay::LaunchSpec spec;
            spec.command = job[u"words"].toVariant().toStringList();
            if (!job.isEmpty()) {
                others[number] = u"job %1: %2"_s.arg(QString::number(number),
                                                     agent::joinWords(replay::publicCommandOf(spec)));
            }
            if (job.contains(u"directory")) {
                say(u"debugging "_s + others[number]);
                chosen = job;
            }
            ended = ended && (!m_exchange.isAtWork(number) || others.contains(number));
        }
    }
    for (std::size_t i = 0; i < before.size(); ++i) {
        std::signal(kEndingSignals.at(i), before.at(i));
    }
    if (!chosen) {
        std::ranges::for_each(others, [](const auto& one) { say(one.second); });
        return searchInterrupted != 0 ? u"interrupted."_s
                                      : u"%1 has ended without starting the job `%2`. `stopline record "
                                        u"--each-job %1` lists the jobs that Stopline sees."_s.arg(
                                            line.launch.command.first(), line.chosenJob);
    }
    m_suspended = true;
    suspendProcessSession(m_command); // so that its own time limits do not run out
    adopt(*chosen, line.launch);
    m_exchange.remove();
    return {};
}

void ChosenJob::adopt(const QJsonObject& job, replay::LaunchSpec& launch) {
    launch.command = job[u"words"].toVariant().toStringList();
    launch.workingDirectory = job[u"directory"].toString();
    launch.inputFile = job[u"input"].toString();
    m_input.setFileName(launch.inputFile);
    if (m_input.fileName().endsWith(u".input") && m_input.open(QIODevice::ReadOnly)) {
        launch.inputFile =
            m_input.size() == 0
                ? QString()
                : QString::fromStdString(process::descriptorLink(::getpid(), m_input.handle()));
    }
    launch.environment.clear();
    QProcessEnvironment own = QProcessEnvironment::systemEnvironment();
    for (const QString& entry : job[u"environment"].toVariant().toStringList()) {
        const QString name = entry.section(u'=', 0, 0);
        const QString value = entry.section(u'=', 1);
        if (!own.contains(name) || own.value(name) != value) {
            launch.environment.append({name, value});
        }
        if (name == u"PATH") { // it finds the launcher
            qputenv("PATH", value.toUtf8());
        }
        own.remove(name);
    }
    for (const QString& unset : own.keys()) {
        if (!unset.contains(u"DISPLAY") && !unset.startsWith(u"XAUTH")) {
            qunsetenv(unset.toUtf8().constData());
        }
    }
}

} // namespace stopline::app
