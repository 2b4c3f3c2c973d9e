#include "app/commands/self_test.h"

#include "app/demos/demo_build.h"
#include "gdbmi/base/native/native_text.h"
#include "replay/debugger/job/launch/launch_plan.h"
#include "replay/model/recording/recording_reader.h"

#include <QCoreApplication>
#include <QDir>
#include <QEventLoop>

#include <csignal>
#include <set>
#include <sys/wait.h>

namespace stopline::app {

using namespace Qt::StringLiterals;
using Level = replay::Diagnosis::Level;

namespace {

constexpr int kSelfTestSteps = 600; // as in self_test.c
constexpr int kSelfTestPatienceMs = 10 * 60 * 1000;

/// For QProcess::splitCommand().
QString quotedArguments(QStringList words) {
    words.replaceInStrings(u"\""_s, u"\"\"\""_s);
    return u"\"%1\""_s.arg(words.join(u"\" \""));
}

} // namespace

SelfTest::SelfTest(replay::LaunchSpec launch, Report report)
    : m_launch(std::move(launch)), m_report(std::move(report)) {}

void SelfTest::run() {
    m_stageClock.start();
    if (compile() && record() && findSets() && restore() && replayTogether() && goBack()) {
        QDir(m_folder).removeRecursively();
    }
}

bool SelfTest::pass(const QString& subject, const QString& text) {
    const double seconds = double(m_stageClock.restart()) / 1000;
    m_report({.level = Level::Ok,
              .subject = subject,
              .text = u"%1 (%2 s)"_s.arg(text, QString::number(seconds, 'f', 1)),
              .remedy = {}});
    return true;
}

bool SelfTest::fail(const QString& subject, const QString& text, const QString& log) {
    m_report({.level = Level::Problem,
              .subject = subject,
              .text = text,
              .remedy = u"Read %1. It has the command and its output."_s.arg(pathOf(log))});
    return false;
}

std::optional<int> SelfTest::runStopline(const QStringList& arguments, const QString& log,
                                         const QStringList& prefix) const {
    const QStringList command = prefix + QStringList(QCoreApplication::applicationFilePath()) + arguments;
    if (QFile file(pathOf(log)); file.open(QIODevice::WriteOnly)) {
        file.write(u"$ %1\n"_s.arg(command.join(u' ')).toUtf8());
    }
    QProcess process;
    process.setWorkingDirectory(m_folder);
    process.setProcessChannelMode(QProcess::MergedChannels);
    process.setStandardInputFile(QProcess::nullDevice());
    process.setStandardOutputFile(pathOf(log), QIODevice::Append);
    process.start(command.first(), command.mid(1));
    if (!process.waitForFinished(kSelfTestPatienceMs)) {
        process.terminate(); // it ends its job
        process.waitForFinished();
        return std::nullopt;
    }
    return process.exitStatus() == QProcess::NormalExit ? std::optional(process.exitCode()) : std::nullopt;
}

bool SelfTest::runScript(const QStringList& verbs, const QString& recording, const QString& log,
                         const QStringList& prefix) const {
    QFile script(pathOf(u"script"_s));
    if (!script.open(QIODevice::WriteOnly) || script.write(verbs.join(u'\n').toUtf8() + '\n') < 0) {
        return false;
    }
    script.close();
    return runStopline({u"--batch"_s, script.fileName(), u"--wait"_s, u"300"_s, u"open"_s, pathOf(recording)},
                       log, prefix) == 0;
}

/// The launcher's arguments may fit only the job's number of processes. So it starts all of them, and the
/// first one that creates a folder runs the command.
QStringList SelfTest::onComputeNode() const {
    QStringList words = replay::launchWords(m_launch);
    words.removeLast();
    return words << u"/bin/sh"_s << u"-c"_s << uR"(mkdir "$0" 2>/dev/null || exit 0; exec "$@")"_s
                 << pathOf(u"chosen"_s);
}

bool SelfTest::compile() {
    const Demo program{.name = u"self_test"_s, .summary = {}, .files = {u"self_test.c"_s}};
    QEventLoop loop;
    Result<QString> folder = QString();
    const DemoBuild build(program, QDir(m_launch.workingDirectory).absolutePath(), nullptr,
                          [&](const Result<QString>& result) {
                              folder = result;
                              loop.quit();
                          });
    loop.exec();
    if (!folder) {
        m_report(
            {.level = Level::Problem, .subject = u"compiling"_s, .text = folder.error().text, .remedy = {}});
        return false;
    }
    m_folder = folder.value();
    m_launch.program = pathOf(program.name);
    return pass(u"compiling"_s, build.commandLines().first());
}

bool SelfTest::record() {
    const QString subject = u"recording"_s;
    const QString log = u"record.log"_s;
    QStringList arguments{u"record"_s, u"--history"_s, u"%1G"_s.arg(m_launch.ranks),
                          u"--checkpoint-interval"_s, u"2s"_s};
    if (!m_launch.listen.isEmpty()) {
        arguments << u"--listen"_s << m_launch.listen;
    }
    for (const auto& [name, value] : std::as_const(m_launch.environment)) {
        arguments << u"--env"_s << name + u'=' + value;
    }
    arguments << u"-n"_s << QString::number(m_launch.ranks) << u"--launcher"_s << m_launch.launcher;
    if (!m_launch.launcherArguments.isEmpty()) {
        arguments << u"--launcher-args"_s << quotedArguments(m_launch.launcherArguments);
    }
    if (!runStopline(arguments << u"-o"_s << u"run.stopline"_s << m_launch.program, log)) {
        return fail(subject, u"`stopline record` has crashed, or has not ended within 10 minutes."_s, log);
    }
    replay::RecordingFile file;
    const std::string why =
        replay::readRecordingFile(toNative(pathOf(u"run.stopline"_s)), file, replay::BlocksIn::Skipped);
    if (!why.empty() || file.rankCount() != m_launch.ranks) {
        return fail(subject, u"The job has not started with all its ranks."_s, log);
    }
    const int status = file.ranks.back().waitStatus;
    if (status == -1 || !WIFSIGNALED(status) || WTERMSIG(status) != SIGABRT) {
        return fail(subject, u"The job has not reached its planned crash."_s, log);
    }
    m_started = file.started;
    std::set<std::string> hosts;
    for (const replay::RecordedRank& rank : file.ranks) {
        hosts.insert(rank.host);
    }
    const QString place = hosts.size() == 1 ? u"1 host"_s : u"%1 hosts"_s.arg(hosts.size());
    return pass(subject, u"%1 ranks on %2, up to a crash of rank %3"_s.arg(QString::number(m_launch.ranks),
                                                                           place, failedRank()));
}

bool SelfTest::findSets() {
    const QString subject = u"history"_s;
    const Result<replay::StoredHistory> stored =
        replay::StoredHistory::open(pathOf(u"run.stopline"_s), m_started);
    if (!stored) {
        return fail(subject, u"It cannot be opened, because %1."_s.arg(stored.error().text), u"record.log"_s);
    }
    const std::vector<history::ImageSet> sets = stored.value().index.completeSets();
    if (sets.size() < 2) {
        return fail(subject, u"Fewer than two sets of images were completed."_s, u"record.log"_s);
    }
    m_lastSet = sets.back().number;
    return pass(subject, stored.value().rangeText());
}

bool SelfTest::restore() {
    const QString subject = u"restoring"_s;
    const QString log = u"restore.log"_s;
    const QStringList verbs{u"expect print step rank %1 = %2"_s.arg(failedRank()).arg(kSelfTestSteps + 1),
                            u"expect print error rank %1 = 0"_s.arg(failedRank())};
    if (!runScript(verbs, u"run.stopline"_s, log)) {
        return fail(subject, u"The failed rank does not show its final state on this host."_s, log);
    }
    return pass(subject, u"The failed rank shows its final state"_s);
}

/// A relay for each rank needs no knowledge of how the launcher places processes.
bool SelfTest::replayTogether() {
    const QString subject = u"replaying"_s;
    const QString log = u"replay.log"_s;
    const QStringList words = replay::launchWords(m_launch);
    const QStringList arguments{u"replay"_s,
                                u"run.stopline"_s,
                                u"--at"_s,
                                u"set:%1"_s.arg(m_lastSet),
                                u"--save"_s,
                                failedRank(),
                                u"--launcher"_s,
                                words.first(),
                                u"--launcher-args"_s,
                                quotedArguments(words.mid(1, words.size() - 2)),
                                u"-o"_s,
                                u"part.stopline"_s};
    if (runStopline(arguments, log) != 0) {
        return fail(subject, u"The ranks cannot be replayed under the launcher."_s, log);
    }
    return pass(subject, u"All ranks ran up to set %1 again, under the launcher"_s.arg(m_lastSet));
}

bool SelfTest::goBack() {
    const QString subject = u"going back"_s;
    const QString log = u"debug.log"_s;
    const QStringList verbs{u"verify all "_s + failedRank(), u"focus "_s + failedRank(), u"break endOfStep"_s,
                            u"reverse-continue"_s, u"expect print error rank %1 = 0"_s.arg(failedRank())};
    // The shell of `salloc` stays on the login node, whose kernel and limits can differ.
    if (!runScript(verbs, u"part.stopline"_s, log, onComputeNode()) || !QDir(pathOf(u"chosen"_s)).exists()) {
        return fail(subject,
                    u"On a host of the job, the replayed rank differs from its image, or cannot go back."_s,
                    log);
    }
    return pass(subject,
                u"On a host of the job, the replayed rank equals its image, and goes back to a breakpoint"_s);
}

} // namespace stopline::app
