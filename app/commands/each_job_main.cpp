#include "app/commands/each_job_main.h"

#include "app/batch/exit_codes.h"
#include "app/commands/check_main.h"
#include "app/commands/job_exchange.h"
#include "app/commands/job_outcome.h"
#include "replay/analyses/checks/report/merged_report.h"
#include "replay/debugger/job/launch/signal_relay.h"
#include "replay/debugger/job/recorder/private_contents.h"
#include "replay/debugger/launcher/launcher.h"

#include <QEventLoop>
#include <QProcess>
#include <QScopeGuard>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

struct CommandEnd {
    std::optional<int> code; ///< nothing: it has not started
    bool interrupted = false;
};

/// Also waits for the jobs that the command has left in the background, unless it is interrupted.
CommandEnd runJobsCommand(const replay::LaunchSpec& launch, const JobExchange& exchange) {
    constexpr int kLookMs = 50;
    CommandEnd end;
    QProcessEnvironment environment = QProcessEnvironment::systemEnvironment();
    for (const auto& [name, value] : launch.environment) {
        environment.insert(name, value);
    }
    QProcess command;
    command.setProcessEnvironment(exchange.trapping(environment));
    command.setWorkingDirectory(launch.workingDirectory);
    command.setProcessChannelMode(QProcess::ForwardedChannels);
    launch.inputFile.isEmpty() ? command.setInputChannelMode(QProcess::ForwardedInputChannel)
                               : command.setStandardInputFile(launch.inputFile);
    command.setChildProcessModifier(&replay::SignalRelay::restoreInheritedActions);
    QDeadlineTimer patience(QDeadlineTimer::Forever);
    onInterrupt(&command, [&](int) {
        end.interrupted = true;
        patience = std::min(patience, QDeadlineTimer(std::chrono::seconds(10)));
    });
    replay::SignalRelay::setLauncher(command);
    command.start(launch.command.first(), launch.command.mid(1));
    if (!command.waitForStarted(-1)) {
        say(u"%1 cannot be started: %2."_s.arg(launch.command.first(), command.errorString()));
        return end;
    }
    QEventLoop loop;
    QTimer look;
    int finished = 0;
    look.callOnTimeout([&] {
        if (command.state() != QProcess::NotRunning) {
            return;
        }
        for (const int count = exchange.jobCount(); finished < count; ++finished) {
            if (exchange.isAtWork(finished + 1) && !patience.hasExpired()) {
                return;
            }
        }
        loop.quit();
    });
    look.start(kLookMs);
    loop.exec();
    end.code = command.exitCode() + (command.exitStatus() == QProcess::CrashExit ? 128 : 0);
    return end;
}

QString outcomeText(const JobOutcome& job, bool checks) {
    switch (job.state) {
    case JobOutcome::State::Started:
        return u"Stopline was killed before the job had ended"_s;
    case JobOutcome::State::Unhandled:
        return checks ? u"not checked"_s : u"not recorded"_s;
    case JobOutcome::State::NoMpi:
        return u"no MPI calls"_s;
    case JobOutcome::State::Done:
        break;
    }
    return checks ? job.totals : u"exit code %1"_s.arg(job.code);
}

QString jobCountText(int count) {
    return (count == 1 ? u"%1 job"_s : u"%1 jobs"_s).arg(count);
}

JobOutcome outcomeOf(const JobExchange& exchange, int number) {
    JobOutcome job = JobOutcome::fromJson(exchange.postOf(number));
    replay::LaunchSpec plain;
    plain.command = exchange.plainCommandOf(number);
    if (!plain.command.isEmpty()) {
        job.state = JobOutcome::State::Unhandled;
        job.command = agent::joinWords(replay::publicCommandOf(plain));
        job.messages
            << u"It ran without Stopline, which cannot start in the job's environment. Put `stopline --version` before the job to see why."_s;
    }
    return job;
}

struct JobCounts {
    int done = 0;
    int missed = 0;
};

/// A check names only the jobs that need attention.
JobCounts listJobs(const JobExchange& exchange, bool checks, replay::MergedReport& report) {
    JobCounts counts;
    for (int number = 1, count = exchange.jobCount(); number <= count; ++number) {
        const JobOutcome job = outcomeOf(exchange, number);
        const QString summary = u"%1: %2"_s.arg(job.command, outcomeText(job, checks));
        const bool done = job.state == JobOutcome::State::Done;
        const bool missed = !done && job.state != JobOutcome::State::NoMpi;
        counts.done += done ? 1 : 0;
        counts.missed += missed ? 1 : 0;
        report.add(number, summary, job.report);
        if (missed) {
            report.addUnchecked(u"job %1"_s.arg(number));
        }
        if (!checks || missed || !job.messages.isEmpty() || !job.report[u"findings"].toArray().isEmpty()) {
            say(u"job %1: %2.%3"_s.arg(QString::number(number), summary,
                                       job.recording.isEmpty() ? QString()
                                                               : u" stopline open "_s + job.recording));
        }
        for (const QString& message : job.messages) {
            say(u"job %1: %2"_s.arg(QString::number(number), message));
        }
    }
    if (!exchange.hasCountedAll()) {
        ++counts.missed;
        report.addUnchecked(
            u"jobs that could not be registered in %1 (it may be full, or the command may have emptied it)"_s
                .arg(QDir::tempPath()));
    }
    if (const QStringList programs = exchange.unhandledPrograms(); !programs.isEmpty()) {
        constexpr qsizetype kMostNamed = 10;
        report.addUnchecked(u"MPI programs that ran without a known launcher (%1%2)"_s.arg(
            programs.mid(0, kMostNamed).join(u", "),
            programs.size() > kMostNamed ? u" and %1 more"_s.arg(programs.size() - kMostNamed) : QString()));
    }
    return counts;
}

int reportJobs(const CommandLine& line, const JobExchange& exchange, int code, bool interrupted) {
    const bool checks = line.mode == RunMode::Check;
    const QString name = line.launch.command.first();
    replay::MergedReport report(line.launch.command);
    const JobCounts counts = listJobs(exchange, checks, report);
    for (const QString& text : report.lines()) {
        std::fprintf(stderr, "%s\n", text.toUtf8().constData());
    }
    if (!report.unchecked().isEmpty()) {
        say(u"not %1: %2."_s.arg(checks ? u"checked"_s : u"recorded"_s, report.unchecked().join(u"; ")));
    }
    if (exchange.jobCount() == 0) {
        say(u"%1 has started no job that Stopline could see. It must start a dynamically linked launcher on "
            u"this "
            u"host, and pass LD_PRELOAD on to it."_s.arg(name));
    }
    if (!checks) {
        say(u"%1 recorded in %2."_s.arg(jobCountText(counts.done), line.recordFile));
        return code;
    }
    if (!interrupted && counts.missed == 0) {
        reportIdleRules(report.idleRules());
    }
    QString summary = u"%1 checked: %2."_s.arg(jobCountText(counts.done), report.totals());
    if (interrupted) {
        summary.prepend(u"interrupted; so far "_s);
    }
    if (counts.missed != 0) {
        summary += u" Some jobs were not checked."_s;
    }
    if (code != 0) {
        summary += u" %1 exited with code %2."_s.arg(name, QString::number(code));
    }
    say(summary);
    const bool html = writeReport(line.check.html, replay::kHtmlOutput, [&report] { return report.html(); });
    const bool sarif =
        writeReport(line.check.sarif, replay::kSarifOutput, [&report] { return report.sarif(); });
    if (!html || !sarif || interrupted || counts.missed != 0 || counts.done == 0) {
        return kScriptWrong;
    }
    return report.hasFailed() || code != 0 ? kScriptFailed : kScriptOk;
}

} // namespace

int runEachJob(const CommandLine& line, const QStringList& arguments) {
    const bool existed = QFileInfo::exists(line.recordFile);
    if (!QDir().mkpath(line.recordFile) || !QFileInfo(line.recordFile).isWritable()) {
        say(u"%1 is no directory for the recordings. Name another one with -o."_s.arg(line.recordFile));
        return kScriptWrong;
    }
    const auto tidy = qScopeGuard([&] { std::ignore = existed || QDir().rmdir(line.recordFile); });
    CommandLine one = line;
    one.recordFile += u"/1.stopline"_s;
    const JobExchange exchange(arguments);
    if (const QString wrong = line.mode == RunMode::Check && exchange.problem().isEmpty()
                                  ? whyNoCheck(one)
                                  : exchange.problem();
        !wrong.isEmpty()) {
        say(wrong);
        return kScriptWrong;
    }
    const CommandEnd end = runJobsCommand(line.launch, exchange);
    return end.code ? reportJobs(line, exchange, *end.code, end.interrupted) : kScriptWrong;
}

} // namespace stopline::app
