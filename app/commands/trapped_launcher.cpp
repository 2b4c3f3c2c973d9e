#include "app/commands/trapped_launcher.h"

#include "app/commands/check_main.h"
#include "app/commands/chosen_job.h"
#include "app/commands/job_exchange.h"
#include "app/commands/job_outcome.h"
#include "gdbmi/base/native/native_text.h"
#include "replay/analyses/checks/findings/suppressions.h"
#include "replay/analyses/checks/report/merged_report.h"
#include "replay/debugger/job/launch/launch_plan.h"
#include "replay/debugger/job/launch/signal_relay.h"
#include "replay/debugger/launcher/launcher.h"
#include "replay/model/recording/recording_name.h"
#include "replay/protocol/host/preload_plan.h"

#include <QRegularExpression>
#include <QStandardPaths>

#include <csignal>
#include <unistd.h>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

int becomeLauncher(const QStringList& words) {
    QByteArrayList bytes;
    std::vector<char*> arguments;
    std::ranges::transform(words, std::back_inserter(bytes), &QFile::encodeName);
    std::ranges::transform(bytes, std::back_inserter(arguments), [](QByteArray& one) { return one.data(); });
    arguments.push_back(nullptr);
    replay::SignalRelay::restoreInheritedActions();
    ::execv(arguments.front(), arguments.data() + 1);
    std::perror(arguments.front());
    return 127;
}

/// Open MPI takes an absolute path of its launcher for a --prefix, so a bare name stays one.
QStringList launcherCommand(const QStringList& words) {
    const QString path = QFileInfo(words.first()).absoluteFilePath();
    const bool byName = !words.at(1).contains(u'/') && QStandardPaths::findExecutable(words.at(1)) == path;
    return QStringList(byName ? words.at(1) : path) + words.mid(2);
}

/// Such as `mpirun --version` and `flux jobs`.
bool onlyAsksLauncher(const QStringList& command) {
    static const QRegularExpression question(uR"(\A--?(version|help|usage|info|V|h)\z)"_s);
    return command.size() == 1 || question.match(command.at(1)).hasMatch() ||
           (agent::kindFromName(command.first()) == agent::LauncherKind::Flux && !command.contains(u"run"));
}

/// The options of the whole command become those of one job. Their paths hold in the present directory.
CommandLine lineOfJob(CommandLine line, const QStringList& command, const QString& directory) {
    if (const QFileInfo rules(QDir(line.launch.workingDirectory),
                              replay::Suppressions::kDefaultFile.toString());
        rules.isFile()) {
        line.check.suppressionFiles << rules.filePath();
    }
    line.launch.command = command;
    line.launch.workingDirectory = directory;
    line.launch.environment.clear();
    line.launch.inputFile.clear();
    line.check.html.clear();
    line.check.sarif.clear();
    return line;
}

/// The agents would refuse to start such a program.
QString whyNoModule(const QString& name, const QDir& directory, const replay::Installation& installation) {
    agent::ProgramInfo program;
    if (agent::checkProgram(toNative(name.contains(u'/') ? directory.absoluteFilePath(name) : name),
                            program)) {
        return {}; // it may exist on the ranks' hosts
    }
    agent::PreloadPlan plan;
    const auto fault = agent::planPreload(program, toNative(installation.libraryDirectory), plan);
    return fault && fault->code == "library-missing" && !plan.mpiPath.empty()
               ? fromNative(fault->text + ' ' + fault->remedy)
               : QString();
}

/// Empty if Stopline can run the job. Sets the name of its program.
QString whyUnhandled(const CommandLine& line, QString& program) {
    replay::Installation installation = replay::Installation::find();
    installation.gdb.clear();
    const replay::LaunchCheck check = replay::checkLaunch(line.launch, installation);
    if (const auto fatal = std::ranges::find_if(check.obstacles, &agent::Obstacle::fatal);
        fatal != check.obstacles.end()) {
        return fatal->text + u' ' + fatal->remedy;
    }
    if (!check.command) {
        return check.command.error().text;
    }
    for (const agent::AppContext& context : check.command.value().contexts) {
        if (QString why =
                whyNoModule(context.program.first(), QDir(line.launch.workingDirectory), installation);
            !why.isEmpty()) {
            return why;
        }
    }
    constexpr qsizetype kLongestName = 60;
    program = QFileInfo(check.command.value().contexts.first().program.first())
                  .fileName()
                  .replace(QRegularExpression(u"[^A-Za-z0-9_+-]"_s), u"_"_s)
                  .left(kLongestName);
    return {};
}

/// False if the job has not started.
bool checkTrappedJob(const CommandLine& line, int number, JobOutcome& outcome) {
    RunEnd end;
    outcome.state = JobOutcome::State::Unhandled;
    checkJob(line, end, [&](const replay::CheckReport& report, bool interrupted) {
        outcome.state = interrupted ? JobOutcome::State::Unhandled : JobOutcome::State::Done;
        outcome.recording = report.recording;
        outcome.totals = replay::findingTotals(report.findings, report.suppressed);
        outcome.report = replay::portableReport(report, number);
        if (interrupted) {
            say(u"It was interrupted; so far %1."_s.arg(outcome.totals));
        }
        return 0;
    });
    if (outcome.totals.isEmpty() && end.started && !end.recorded && !end.unknownMpi && end.code == 0) {
        outcome.state = JobOutcome::State::NoMpi;
        outcome.messages.clear(); // a suite may launch serial programs too
    }
    outcome.code = end.code;
    return end.started;
}

bool recordTrappedJob(const CommandLine& line, JobOutcome& outcome) {
    const QDateTime earlier = QFileInfo(line.recordFile).lastModified();
    const RunEnd end = recordJob(line);
    outcome.code = end.code;
    const bool written = QFileInfo(line.recordFile).lastModified() != earlier;
    outcome.state = written && !end.unknownMpi ? JobOutcome::State::Done : JobOutcome::State::Unhandled;
    outcome.recording = written ? line.recordFile : QString();
    return end.started;
}

/// Nothing if the launcher is to run without Stopline.
std::optional<int> handleTrappedJob(CommandLine line, int number, const JobPost& post) {
    JobOutcome outcome;
    outcome.command = agent::joinWords(replay::publicCommandOf(line.launch));
    post.post(outcome.toJson());
    divertMessages([&outcome](const QString& text) { outcome.messages << text; });
    QString program;
    bool started = false;
    if (const QString why = whyUnhandled(line, program); !why.isEmpty()) {
        outcome.state = JobOutcome::State::Unhandled;
        say(why);
    } else {
        const replay::RecordingName name(
            u"%1/%2-%3.stopline"_s.arg(line.recordFile, QString::number(number), program));
        line.recordFile = name.path();
        started = line.mode == RunMode::Check ? checkTrappedJob(line, number, outcome)
                                              : recordTrappedJob(line, outcome);
    }
    divertMessages({});
    post.post(outcome.toJson());
    return started ? std::optional(outcome.code) : std::nullopt;
}

} // namespace

int runTrappedLauncher(const QStringList& words) {
    JobPost post;
    const QStringList command = launcherCommand(words);
    const CommandLine line = post.arguments().isEmpty() ? CommandLine() : parseCommandLine(post.arguments());
    if (onlyAsksLauncher(command)) {
        return becomeLauncher(words);
    }
    const int number = line.eachJob || !line.chosenJob.isEmpty() ? post.claimNumber() : 0;
    if (number == 0) {
        post.noteUncounted();
        return becomeLauncher(words);
    }
    if (!line.eachJob) {
        return offerJob(post, number, command, line.chosenJob) ? 128 + SIGTERM : becomeLauncher(words);
    }
    const QString directory = QDir::currentPath();
    if (QDir::setCurrent(post.directory())) {
        if (const std::optional<int> code =
                handleTrappedJob(lineOfJob(line, command, directory), number, post)) {
            return *code;
        }
        QDir::setCurrent(directory);
    }
    return becomeLauncher(words);
}

} // namespace stopline::app
