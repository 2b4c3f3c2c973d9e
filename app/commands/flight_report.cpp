#include "app/commands/flight_report.h"

#include "app/commands/check_run.h"
#include "app/commands/record_main.h"
#include "gdbmi/base/native/native_text.h"
#include "replay/analyses/checks/findings/analysis.h"
#include "replay/analyses/checks/findings/suppressions.h"
#include "replay/analyses/checks/report/report.h"
#include "replay/debugger/job/launch/replay_launch.h"
#include "replay/debugger/job/recorder/private_contents.h"
#include "replay/debugger/job/stored/kept_program.h"
#include "replay/debugger/job/stored/saved_ranks.h"
#include "replay/debugger/job/stored/saved_stack.h"
#include "replay/model/describe/words.h"
#include "replay/model/output/output_file.h"
#include "replay/model/symbols/function_label.h"

#include <QCoreApplication>
#include <QDateTime>
#include <QFileInfo>
#include <QJsonArray>
#include <QJsonDocument>
#include <QJsonObject>
#include <QProcess>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

struct RestoredRank {
    QString variables; ///< with its place and stack, or the reason why they are missing
    std::optional<qint64> timeStep;
};

/// Has another Stopline restore the rank, so that a failure there cannot change the job's exit code.
RestoredRank inspectSavedRank(const QString& recording, RankId rank) {
    constexpr int kReportPatienceMs = 120'000;
    const QString number = QString::number(rank.value());
    QProcess debugger;
    debugger.start(QCoreApplication::applicationFilePath(),
                   {u"--batch"_s, u"-"_s, u"--json"_s, u"--rank"_s, number, u"open"_s,
                    QFileInfo(recording).absoluteFilePath()});
    debugger.write(u"focus %1\nwhere\nstack\nlocals\n-time-steps within 20\n"_s.arg(number).toUtf8());
    debugger.closeWriteChannel();
    const bool finished = debugger.waitForFinished(kReportPatienceMs);
    RestoredRank restored;
    QStringList lines;
    for (const QByteArray& line : debugger.readAllStandardOutput().split('\n')) {
        const QJsonObject reply = QJsonDocument::fromJson(line).object();
        if (reply[u"verb"] == u"time-steps"_s) {
            if (reply[u"data"][u"step"].isDouble() && !reply[u"data"][u"counted"].toBool()) {
                restored.timeStep = reply[u"data"][u"step"].toInteger();
            }
        } else if (reply[u"verb"] != u"focus"_s) {
            lines << reply[u"text"].toVariant().toStringList() << reply[u"error"][u"message"].toString();
        }
    }
    lines << QString::fromUtf8(debugger.readAllStandardError()).trimmed();
    if (!finished) {
        lines << u"Rank %1 was not restored: %2."_s.arg(number, debugger.errorString());
        debugger.kill();
        debugger.waitForFinished();
    }
    lines.removeAll(QString());
    restored.variables = lines.join(u'\n');
    return restored;
}

QString startAndDurationText(const replay::RecordingFile& file) {
    constexpr std::int64_t kNanosecondsPerMillisecond = 1'000'000;
    const QDateTime start = QDateTime::fromMSecsSinceEpoch(file.started / kNanosecondsPerMillisecond);
    QString text = u"The job started on "_s + start.toString(u"yyyy-MM-dd 'at' HH:mm:ss t");
    if (file.took > 0) {
        text += u" and ran for %1 s"_s.arg(double(file.took) / 1e9, 0, 'f', 1);
    }
    return text + u'.';
}

/// The place and the stack of each saved rank that was outside MPI.
QStringList computingRankLines(const replay::RecordingFile& file) {
    QStringList problems;
    QStringList lines;
    for (const replay::SavedRank& rank : replay::savedRanksOf(file, problems)) {
        const auto stack =
            replay::savedStackOf(file.ranks.at(std::size_t(rank.events.rank.value())), rank.events.last);
        replay::CallStack frames;
        for (const peek::Frame& frame : stack ? stack->frames : std::vector<peek::Frame>()) {
            frames.push_back({fromNative(frame.file), frame.line, fromNative(frame.function)});
        }
        if (!frames.empty()) {
            lines << u"%1: note: Rank %2 was computing outside MPI in %3, after its event %4."_s.arg(
                frames.front().shortText(), rankText(rank.events.rank),
                replay::functionLabel(frames.front().function), QString::number(stack->event));
        }
        for (const QString& frame : frames.size() > 1 ? replay::stackLines(frames, false) : QStringList()) {
            lines << u"    "_s + frame;
        }
    }
    return lines;
}

void writeSavedJobPage(const QString& html, const replay::LoadedRecording& loaded,
                       replay::CheckReport report) {
    QStringList problems;
    const std::vector<replay::SavedRank> saved = replay::savedRanksOf(loaded.file, problems);
    report.command = replay::publicCommand(loaded.file);
    report.timeline = &loaded.recording->timeline();
    report.recording = loaded.path;
    SampledStacks samples;
    for (const replay::SavedRank& rank : saved) {
        const RankId number = rank.events.rank;
        const auto stack = replay::savedStackOf(loaded.file.ranks.at(std::size_t(number.value())));
        const bool isLast = stack && stack->event == rank.events.last.value();
        for (const peek::Frame& frame : isLast ? stack->frames : std::vector<peek::Frame>()) {
            // Inlined calls share an address, and the first one may be no return address.
            const CodeAddress address(frame.address + (frame.address == stack->instruction ? 1 : 0));
            if (std::vector<CodeAddress>& sample = samples[number];
                sample.empty() || sample.back() != address) {
                sample.push_back(address);
            }
        }
    }
    report.stacks = lastStacks(loaded, samples);
    for (const replay::Finding& finding : std::as_const(report.findings)) {
        if (finding.kind != replay::FindingKind::Crash || finding.sides.empty()) {
            continue;
        }
        const replay::FindingSide& side = finding.sides.front();
        if (const auto rank = std::size_t(side.ranks.value(0).value());
            !side.stack.empty() && !side.ranks.isEmpty() && rank < report.stacks.size()) {
            report.stacks[rank].assign(side.stack.rbegin(), side.stack.rend());
        }
    }
    if (const auto output = loaded.file.outputs.find(-1); output != loaded.file.outputs.end()) {
        report.output = QString::fromStdString(output->second);
    }
    const auto kept = replay::KeptProgram::unpack(loaded.path, loaded.file, problems);
    if (kept) {
        kept->showSources();
    }
    report.savedRanks = savedRankLines(loaded.file).mid(2).join(u'\n') + u'\n';
    report.circumstances = startAndDurationText(loaded.file);
    if (!saved.empty()) {
        const RankId first = saved.front().events.rank;
        const RestoredRank restored = inspectSavedRank(loaded.path, first);
        report.variables = restored.variables;
        if (restored.timeStep) {
            report.circumstances +=
                u" Rank %1 was in time step %2."_s.arg(rankText(first)).arg(*restored.timeStep);
        }
    }
    const Status written = replay::writeOutput(html, replay::kHtmlOutput, replay::htmlReport(report));
    say(written ? u"The report is in %1."_s.arg(html)
                : u"%1 cannot be written: %2."_s.arg(html, written.error().text));
}

} // namespace

QStringList savedRankLines(const replay::RecordingFile& file) {
    QStringList problems;
    QStringList lines;
    for (const replay::SavedRank& rank : replay::savedRanksOf(file, problems)) {
        std::uint64_t bytes = 0;
        for (const agent::CheckpointImage& image : rank.images) {
            bytes += image.dataBytes();
        }
        lines << u"  %1  events %2 to %3, %4 %5, %6"_s.arg(rankText(rank.events.rank))
                     .arg(rank.events.first.value())
                     .arg(rank.events.last.value())
                     .arg(rank.images.size())
                     .arg(rank.images.size() == 1 ? u"image"_s : u"images"_s, bytesText(bytes));
    }
    for (const QString& problem : computingRankLines(file) + problems) {
        lines << u"  "_s + problem;
    }
    return lines.isEmpty() ? lines
                           : QStringList{QString(), u"Saved ranks, the most important first"_s} + lines;
}

void reportSavedJob(const QString& recording, const QString& html) {
    constexpr std::size_t kMostPrinted = 3;
    replay::LoadedRecording loaded;
    if (const QString wrong = replay::loadRecording(recording, loaded, nullptr, replay::kRecentEvents);
        !wrong.isEmpty()) {
        say(wrong);
        return;
    }
    replay::CheckReport report;
    report.findings = replay::findingsOf(loaded);
    replay::Suppressions suppressions;
    if (const QString wrong = suppressions.loadDefault(fromNative(loaded.file.directory)); !wrong.isEmpty()) {
        say(wrong);
    }
    report.suppressed = suppressions.apply(report.findings).size();
    std::vector<replay::Finding> first = report.findings;
    first.resize(std::min(first.size(), kMostPrinted));
    const QStringList lines = replay::findingLines(first, false, u"the job"_s);
    for (const QString& text : lines + computingRankLines(loaded.file)) {
        say(text);
    }
    say(u"To debug the saved ranks: stopline open %1"_s.arg(recording));
    if (!html.isEmpty()) {
        writeSavedJobPage(html, loaded, std::move(report));
    }
}

} // namespace stopline::app
