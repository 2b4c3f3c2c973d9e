#include "app/cli/history_options.h"

#include "app/cli/flight_options.h"
#include "app/cli/launch_options.h"
#include "app/cli/quantity_options.h"

#include <QFileInfo>
#include <QProcess>
#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

QString readEndOfPart(const QCommandLineParser& parser, replay::ExtractionOptions& options) {
    static const QRegularExpression kStep(
        uR"(\Astep:([0-9]{1,9})(?::([^\s:;]+:[0-9]+))?(?::([^\s:;]+))?\z)"_s);
    static const QRegularExpression kSet(uR"(\Aset:([1-9][0-9]{0,8})\z)"_s);
    if (!parser.isSet(u"at"_s)) {
        return {};
    }
    const QString text = parser.value(u"at"_s);
    if (const QRegularExpressionMatch step = kStep.match(text); step.hasMatch()) {
        options.step = step.captured(1).toUInt();
        options.stepLoop =
            step.captured(2) + (step.hasCaptured(3) ? u" counter "_s + step.captured(3) : QString());
    }
    const auto time = readDuration(text, BareNumber::IsRefused);
    options.at = time ? std::optional(time.value()) : std::nullopt;
    options.set = kSet.match(text).captured(1).toUInt();
    options.takesInterval = options.set != 0 && !parser.isSet(u"last"_s);
    if (options.at || options.step || options.set != 0) {
        return {};
    }
    return u"--at needs a time such as 90s or 3h10m, a time step such as step:1200, or a set such as set:3, "
           u"not %1."_s.arg(refusedText(text, time));
}

} // namespace

QList<QCommandLineOption> historyOptions() {
    return {
        {u"history"_s,
         u"Keep the whole run within this space on the disk, such as 500G or 8T, in place of --last. `stopline open` then goes to any time of it."_s,
         u"size"_s},
        {u"checkpoint-interval"_s,
         u"With --history, the time between two sets of images (default: so that the pauses take 3% of the run, and at least 1m)."_s,
         u"time"_s},
        {u"longest-pause"_s,
         u"With --history, give a set up if a rank has waited so long for its image (default 10m)."_s,
         u"time"_s}};
}

QList<QCommandLineOption> extractionOptions() {
    return {
        {u"at"_s,
         u"The end of the part, since the job's start, such as 3h10m; or step:1200 for a time step, or set:3 for a set of images (default: the job's end)."_s,
         u"time"_s},
        {u"last"_s,
         u"The length of the part (default 60s). With 0, the images of the set before --at are taken without a replay."_s,
         u"time"_s},
        {u"save"_s,
         u"The ranks to save: those of the failure (suspects, the default), all, or a list such as 0-3,7."_s,
         u"ranks"_s, u"suspects"_s},
        {u"log-directory"_s, u"Directory for the unpacked logs (default $TMPDIR or /var/tmp)."_s,
         u"directory"_s}};
}

QString readHistoryOptions(const QCommandLineParser& parser, replay::HistoryOptions& options) {
    if (!parser.isSet(u"history"_s)) {
        for (const QCommandLineOption& option : historyOptions()) {
            if (parser.isSet(option)) {
                return u"--%1 needs --history."_s.arg(option.names().first());
            }
        }
        return {};
    }
    constexpr SizeRange kBudget{.least = kAtLeastOneMebibyte.least,
                                .description = u"of at least 1M, such as 500G or 8T"};
    if (const QString wrong = readSizeOption(parser, u"history"_s, kBudget, options.budgetBytes);
        !wrong.isEmpty()) {
        return wrong;
    }
    for (const QString& other : {u"last"_s, u"until-fail"_s, u"checkpoint-memory"_s}) {
        if (parser.isSet(other)) {
            return u"--history and --%1 exclude each other."_s.arg(other);
        }
    }
    const QString wrong = readTimeOption(parser, u"checkpoint-interval"_s, false, options.period);
    return wrong.isEmpty() ? readTimeOption(parser, u"longest-pause"_s, false, options.longestPause) : wrong;
}

QString readExtractionOptions(const QCommandLineParser& parser, replay::ExtractionOptions& options) {
    replay::FlightOptions ranks;
    for (const QString& wrong :
         {readEndOfPart(parser, options), readTimeOption(parser, u"last"_s, true, options.last),
          readSavedRanks(parser.value(u"save"_s), ranks)}) {
        if (!wrong.isEmpty()) {
            return wrong;
        }
    }
    if (const LaunchOptions launch; parser.isSet(launch.launcher)) {
        options.launcher << parser.value(launch.launcher)
                         << QProcess::splitCommand(parser.value(launch.launcherArgs));
    } else if (parser.isSet(launch.launcherArgs)) {
        return u"For a part of a history, --launcher-args needs --launcher."_s;
    }
    options.savesAll = ranks.ranks == replay::FlightOptions::Ranks::All;
    options.ranks = ranks.listed;
    if (parser.isSet(u"log-directory"_s)) {
        options.logDirectory = QFileInfo(parser.value(u"log-directory"_s)).absoluteFilePath();
    }
    return {};
}

} // namespace stopline::app
