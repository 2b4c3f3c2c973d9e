#include "app/commands/check_main.h"

#include "app/batch/exit_codes.h"
#include "app/commands/deep_check.h"
#include "app/commands/job_output.h"
#include "app/commands/memory_check_run.h"
#include "app/commands/race_trials.h"
#include "replay/analyses/checks/findings/evidence/unchecked.h"
#include "replay/analyses/checks/report/report.h"
#include "replay/analyses/session/api/debug_build_api.h"
#include "replay/analyses/session/api/finding_api.h"
#include "replay/analyses/session/api/memory_api.h"
#include "replay/debugger/job/launch/seeker_presence.h"
#include "replay/debugger/job/recorder/private_contents.h"
#include "replay/debugger/job/recorder/recording_files.h"
#include "replay/model/output/output_file.h"

#include <QCoreApplication>
#include <QDir>
#include <QFile>
#include <QFileInfo>
#include <QProcess>

#include <cstdio>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

constexpr QStringView kNothingChecked = u"No rank called MPI_Init, so nothing was checked. If no cause is "
                                        u"given above, `stopline doctor` examines the job.";

bool dropsRecording(const CommandLine& line) {
    return QFileInfo(line.recordFile) == QFileInfo(QProcess::nullDevice());
}

/// The run is recorded under this name until it turns out to be worth keeping.
QString provisionalName(const CommandLine& line) {
    const QString wanted =
        dropsRecording(line) ? QDir::temp().filePath(u"check.stopline"_s) : line.recordFile;
    QString name = wanted + u'.' + QString::number(QCoreApplication::applicationPid());
    // In a container, a killed run may have had the same process number.
    while (QFile::exists(name) || QFile::exists(name + u".part"_s)) {
        name += u'0';
    }
    return name;
}

/// Finds what would spoil the run only after it had ended.
QString prepareCheck(const CommandLine& line, Suppressions& suppressions) {
    QStringList problems{suppressions.loadDefault(line.launch.workingDirectory)};
    for (const QString& file : line.check.suppressionFiles) {
        problems << suppressions.load(file);
    }
    for (const QString& rule : line.check.suppressions) {
        problems << suppressions.add(rule);
    }
    if (!line.check.searchesHistory() && !dropsRecording(line)) {
        problems << whyNoRecording(line.recordFile);
    }
    problems.removeAll(QString());
    return problems.value(0);
}

bool hasLevel(const std::vector<Finding>& findings, FindingLevel level) {
    return std::ranges::count(findings, level, &Finding::level) > 0;
}

/// Takes the findings of a run into the report. A session has already taken out `hidden`, by the default
/// file.
void selectFindings(const CommandLine& line, std::vector<Finding> findings, const Suppressions& suppressions,
                    CheckReport& report, const std::vector<Finding>& hidden = {}) {
    if (line.check.strict) {
        for (Finding& finding : findings) {
            finding.level = finding.strictLevel.value_or(finding.level);
        }
        std::ranges::stable_sort(findings, {}, &Finding::level);
    }
    const Suppressions::Use use = suppressions.useIn(findings, hidden);
    report.idleRules = use.idle;
    report.usedRules = use.used;
    report.suppressed = suppressions.apply(findings).size() + hidden.size();
    report.findings = std::move(findings);
}

bool hasFailed(const CheckReport& report) {
    return hasLevel(report.findings, FindingLevel::Error) || hasLevel(report.findings, FindingLevel::Warning);
}

/// `remarks` go before the totals, and `advice` after them.
int presentReport(const CommandLine& line, const CheckReport& report, bool interrupted,
                  const QStringList& remarks, const QString& advice) {
    beginOwnLine(stderr);
    for (const QString& text : findingLines(report.findings, true)) {
        std::fprintf(stderr, "%s\n", text.toUtf8().constData());
    }
    if (!report.unchecked.isEmpty()) {
        say(u"not checked: %1."_s.arg(report.unchecked.join(u"; ")));
    }
    // The notes were printed at the start too, but the job's output has come between.
    for (const QString& remark : remarks + line.notes) {
        say(remark + u'.');
    }
    if (!interrupted) {
        reportIdleRules(report.idleRules);
    }
    say((interrupted ? u"interrupted; so far "_s : QString()) +
        findingTotals(report.findings, report.suppressed) + (advice.isEmpty() ? u"."_s : u". "_s + advice));
    const bool html = writeReport(line.check.html, kHtmlOutput, [&report] { return htmlReport(report); });
    const bool sarif = writeReport(line.check.sarif, kSarifOutput, [&report] { return sarifReport(report); });
    if (!html || !sarif || interrupted) {
        return kScriptWrong;
    }
    return hasFailed(report) ? kScriptFailed : kScriptOk;
}

void completeReport(const CommandLine& line, CheckRun& run, CheckReport& report, bool interrupted) {
    report.command = replay::publicCommand(run.loaded().file);
    report.timeline = &run.loaded().recording->timeline();
    report.output = run.output();
    report.stacks = line.check.html.isEmpty() ? report.stacks : run.stacks();
    report.unchecked = run.unchecked();
    if (line.check.deep) {
        report.unchecked.removeAll(UncheckedFeatures::textOf(UncheckedFeatures::OneSided));
        report.unchecked.removeAll(UncheckedFeatures::textOf(UncheckedFeatures::PendingReceives));
    }
    report.program = QString::fromStdString(run.loaded().file.ranks.front().program);
    if ((hasFailed(report) || interrupted) && !dropsRecording(line)) {
        report.recording = run.keep(line.recordFile);
    }
}

/// The debugger's search helps only where this one has found something.
QString adviceAfterSearch(const CheckReport& report, const QString& subject) {
    const bool found = std::ranges::any_of(report.findings, [](const Finding& one) {
        return one.kind <= FindingKind::BuildDifference || one.kind == FindingKind::MemoryGrowth;
    });
    return found ? u"To debug it, run the job in Stopline and use `check-%1`."_s.arg(subject)
                 : u"To find the cause, run the job with `stopline explain`."_s;
}

int presentFindings(const CommandLine& line, const CheckReport& report, bool interrupted) {
    return presentReport(
        line, report, interrupted,
        unexplainedCrash(report.findings) != nullptr && whyNoSeeker().isEmpty()
            ? QStringList{u"an earlier memory error may be the cause of the crash. `stopline check --memory` searches for it"_s}
            : QStringList(),
        report.recording.isEmpty() ? QString() : u"To debug this run: stopline open "_s + report.recording);
}

std::vector<Finding> findingsOfBoth(const RaceTrials& trials, const CheckRun& first) {
    std::vector<Finding> findings = trials.failed->findings();
    findings.insert(findings.begin(), trials.finding);
    for (Finding finding : first.findings()) {
        if (std::ranges::count(findings, Suppressions::ruleFor(finding), Suppressions::ruleFor) == 0) {
            for (FindingSide& side : finding.sides) {
                side.call = {}; // not in the recording that is kept
            }
            findings.push_back(finding);
        }
    }
    return findings;
}

/// The call with an invalid argument in which a rank stands while all others are in calls too.
MaybeCall pendingInvalidCall(UsesAll session, MemoryCheckRun& run) {
    const auto allAreInCalls = [&session] {
        const Evidence evidence(session.recording().timeline());
        for (std::int32_t i = 0; i < evidence.timeline.rankCount(); ++i) {
            if (const MaybeCall call = evidence.lastCall(RankId(i)); !call || evidence.finished(*call)) {
                return false;
            }
        }
        return evidence.timeline.rankCount() > 0;
    };
    if (!allAreInCalls()) { // the trace is fetched when ranks stall, so a busy job needs no analysis
        return {};
    }
    session.findings().update();
    run.awaitSearch([&] { return !session.findings().busy() || run.interrupted(); });
    for (const Finding& finding : session.findings().findings()) {
        const MaybeCall call =
            finding.sides.empty() || finding.sides[0].after ? MaybeCall() : finding.sides[0].call;
        if (finding.kind == FindingKind::InvalidArgument && call && allAreInCalls() &&
            !Evidence(session.recording().timeline()).finished(*call)) {
            return call;
        }
    }
    return {};
}

/// Open MPI repeats a transfer from a null pointer for ever, which is no deadlock.
bool hangsInInvalidCall(UsesAll session, MemoryCheckRun& run) {
    const MaybeCall call = pendingInvalidCall(session, run);
    if (!call) {
        return false;
    }
    const QDeadlineTimer patience(std::chrono::seconds(2));
    run.awaitSearch([&] { return patience.hasExpired() || run.interrupted(); });
    return pendingInvalidCall(session, run) == call;
}

QString trialsText(const RaceTrials& trials) {
    if (trials.refused) {
        return u"the other outcomes of races were not tried."_s;
    }
    if (trials.tried == 0) {
        return u"no race has another outcome that can be tried."_s;
    }
    const QString text =
        (trials.tried == 1 ? u"tried %1 other race outcome; %2"_s : u"tried %1 other race outcomes; %2"_s)
            .arg(trials.tried)
            .arg(trials.failed ? u"the last one failed"_s : u"none failed"_s);
    return trials.undecided > 0 ? text + u", and %1 did not finish."_s.arg(trials.undecided) : text + u'.';
}

} // namespace

bool writeReport(const QString& path, const OutputKind& kind, const std::function<QByteArray()>& contents) {
    const Status written = path.isEmpty() ? Status(Unit{}) : writeOutput(path, kind, contents());
    if (!written) {
        say(u"%1 cannot be written: %2."_s.arg(path, written.error().text));
    }
    return written.ok();
}

void reportIdleRules(const QStringList& rules) {
    if (!rules.isEmpty()) {
        say(u"these suppressions match no finding: `%1`."_s.arg(rules.join(u"`, `")));
    }
}

QString whyNoCheck(const CommandLine& line) {
    Suppressions suppressions;
    return prepareCheck(line, suppressions);
}

int runCheck(const CommandLine& line) {
    if (line.check.list) {
        for (const FindingRule& rule : findingRules()) {
            std::printf("%-23s %-8s %s\n", rule.id.toUtf8().constData(), qPrintable(levelText(rule.level)),
                        rule.summary.toUtf8().constData());
        }
        return kScriptOk;
    }
    RunEnd end;
    return checkJob(line, end, std::bind_front(presentFindings, std::cref(line)));
}

int checkJob(const CommandLine& line, RunEnd& end, const PresentCheck& present) {
    Suppressions suppressions;
    if (const QString wrong = prepareCheck(line, suppressions); !wrong.isEmpty()) {
        say(wrong);
        return kScriptWrong;
    }
    const bool reports = !line.check.html.isEmpty() || !line.check.sarif.isEmpty();
    CheckRun run(provisionalName(line), line.check.timeout,
                 reports ? CheckRun::Output::Copied : CheckRun::Output::Direct);
    if (line.eachJob) {
        run.awaitLauncher();
    }
    end = runOnce(line.check.deep ? forDeepCheck(line) : line, run.file(), 0,
                  [&run](RecordingJob& job) { run.watch(job); });
    if (!end.started || !QFile::exists(run.file())) {
        return kScriptWrong; // the job has said why
    }
    if (end.ranPlain) {
        say(u"Stopline could not start all ranks, so some have run without it."_s);
        return kScriptWrong;
    }
    if (line.check.deep && end.recorded && !end.interrupted) {
        end.interrupted = !addDeepResults(run.file());
    }
    QString wrong = run.analyse(end);
    if (wrong.isEmpty() && !end.recorded &&
        std::ranges::count(run.findings(), FindingKind::OutsideMpi, &Finding::kind) == 0) {
        wrong = kNothingChecked.toString();
    }
    if (!wrong.isEmpty()) {
        say(wrong);
        return kScriptWrong;
    }
    CheckReport report;
    selectFindings(line, run.findings(), suppressions, report);
    RaceTrials trials;
    if (line.check.explore > 0 && !end.interrupted && !hasLevel(report.findings, FindingLevel::Error)) {
        trials = exploreRaces(line, run, suppressions);
        say(trialsText(trials));
    }
    if (trials.failed) {
        selectFindings(line, findingsOfBoth(trials, run), suppressions, report);
    }
    const bool interrupted = end.interrupted || trials.interrupted;
    completeReport(line, trials.failed ? *trials.failed : run, report, interrupted);
    const int code = present(report, interrupted);
    return code == kScriptOk && trials.refused ? kScriptWrong : code;
}

int runMemoryCheck(UsesAll session, const CommandLine& line) {
    Suppressions suppressions;
    if (const QString wrong = prepareCheck(line, suppressions); !wrong.isEmpty()) {
        say(wrong);
        return kScriptWrong;
    }
    MemoryCheckRun run(session, line);
    if (!run.runJob([&] { return hangsInInvalidCall(session, run); })) {
        return kScriptWrong; // the session has said why
    }
    if (!session.recording().hasEvents() && session.findings().findings().empty()) {
        say(kNothingChecked.toString());
        return kScriptWrong;
    }
    const QString refusal = run.interrupted() ? u"the run was interrupted"_s : run.searchMemory();
    CheckReport report;
    selectFindings(line, session.findings().findings(), suppressions, report,
                   session.findings().suppressed());
    report.command = publicCommandOf(line.launch);
    report.timeline = &session.recording().timeline();
    report.output = run.output();
    report.unchecked = session.findings().unchecked();
    const bool threads = line.check.threads;
    const QString subject = threads ? u"threads"_s : u"memory"_s;
    report.unchecked.removeAll(UncheckedFeatures::textOf(UncheckedFeatures::DataRaces));
    if (!refusal.isEmpty()) {
        report.unchecked << u"%1 (%2)"_s.arg(subject, refusal);
    }
    report.program = line.launch.program.isEmpty() ? report.command.first() : line.launch.program;
    const std::vector<RankMemory>& ranks = session.memory().ranks();
    const std::vector<RankBuildResult>& builds = session.memory().debugBuild().results();
    if (const QString kinds = uncheckedKinds(session.memory()); !kinds.isEmpty()) {
        report.unchecked << kinds;
    }
    const int code = presentReport(line, report, run.interrupted(),
                                   refusal.isEmpty() ? coverageSentences(session.memory()) : QStringList(),
                                   hasFailed(report) ? adviceAfterSearch(report, subject) : QString());
    const bool searched = refusal.isEmpty() && std::ranges::all_of(ranks, [threads](const RankMemory& one) {
                              return one.summary && (one.summary->complete || !threads);
                          });
    return code == kScriptOk &&
                   !(searched && std::ranges::all_of(builds, &QString::isEmpty, &RankBuildResult::gap))
               ? kScriptWrong
               : code;
}

} // namespace stopline::app
