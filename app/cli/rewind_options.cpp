#include "app/cli/rewind_options.h"

#include "app/cli/launch_options.h"
#include "app/cli/quantity_options.h"
#include "app/script/quantities.h"
#include "replay/analyses/session/api/debug_build_api.h"

#include <QFileInfo>
#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;

QList<QCommandLineOption> rewindOptions() {
    return {
        {u"rewind"_s,
         u"How to go back: from checkpoints where possible (auto, the default), from checkpoints only, or by re-executing the job."_s,
         u"auto|checkpoint|rerun"_s},
        {u"data"_s,
         u"Messages kept in the data log: all (default), or only those that cannot be regenerated cheaply."_s,
         u"all|domino"_s, u"all"_s},
        {u"checkpoint-interval"_s,
         u"Shortest period of checkpoints (default 100ms), or their distance in events: 2s, 500events."_s,
         u"interval"_s},
        debugBuildOption()};
}

QCommandLineOption debugBuildOption() {
    return {
        u"debug-build"_s,
        u"A second build of the program, without optimisation or with run-time checks, in which ranks are replayed."_s,
        u"file"_s};
}

QString readDebugBuildOption(const QCommandLineParser& parser, replay::RewindSettings& settings) {
    if (!parser.isSet(debugBuildOption())) {
        return {};
    }
    const QString path = parser.value(debugBuildOption());
    if (settings.domino || settings.mode == replay::RewindMode::Rerun) {
        return u"--debug-build needs the whole data log; use it without --data=domino and --rewind rerun."_s;
    }
    settings.debugBuild = QFileInfo(path).absoluteFilePath();
    const QString why = replay::whyNotDebugBuild(path);
    return why.isEmpty() ? why : why + u'.';
}

QList<QCommandLineOption> budgetOptions() {
    return {
        {u"checkpoint-memory"_s,
         u"Memory for checkpoints per host (default: a quarter of the host's or the cgroup's)."_s, u"size"_s},
        {u"log-size"_s,
         u"Disk space for data logs per host (default 8G). The oldest history is dropped when it fills."_s,
         u"size"_s},
        {u"log-directory"_s, u"Directory for data logs on each host (default $TMPDIR or /var/tmp)."_s,
         u"directory"_s}};
}

QString readRewindOptions(const QCommandLineParser& parser, replay::RewindSettings& settings) {
    const bool given = parser.isSet(u"rewind"_s);
    const QString name =
        given ? parser.value(u"rewind"_s) : qEnvironmentVariable("STOPLINE_REWIND", u"auto"_s);
    const auto mode = replay::rewindModeOf(name);
    if (!mode) {
        return u"%1 is auto, checkpoint or rerun, not `%2`."_s.arg(
            given ? u"--rewind"_s : u"STOPLINE_REWIND"_s, name);
    }
    settings.mode = *mode;
    const QString data = parser.value(u"data"_s);
    settings.domino = data == u"domino";
    if (!settings.domino && data != u"all") {
        return u"--data is all or domino, not `%1`."_s.arg(data);
    }
    if (settings.domino && *mode == replay::RewindMode::Rerun) {
        return u"--data=domino needs checkpoints; use it with --rewind auto or checkpoint."_s;
    }
    if (parser.isSet(u"checkpoint-interval"_s)) {
        const QString text = parser.value(u"checkpoint-interval"_s);
        const auto events = QRegularExpression(u"^ *([1-9][0-9]{0,8}) *events? *$"_s).match(text);
        const auto period = readDuration(text, BareNumber::IsRefused);
        if (events.hasMatch()) {
            settings.everyEvents = events.captured(1).toULongLong();
        } else if (period && period.value().count() > 0) {
            settings.interval = period.value();
        } else {
            return u"--checkpoint-interval needs a value such as 200ms, 5s or 1000events, not %1."_s.arg(
                refusedText(text, period));
        }
    }
    const QString wrong = readDebugBuildOption(parser, settings);
    return wrong.isEmpty() ? readBudgetOptions(parser, settings) : wrong;
}

QString readBudgetOptions(const QCommandLineParser& parser, replay::RewindSettings& settings) {
    for (const auto& [option, bytes] : {std::pair(u"checkpoint-memory"_s, &settings.memoryBytes),
                                        std::pair(u"log-size"_s, &settings.logBytes)}) {
        if (const QString wrong = readSizeOption(parser, option, kAtLeastOneMebibyte, *bytes);
            !wrong.isEmpty()) {
            return wrong;
        }
    }
    if (parser.isSet(u"log-directory"_s)) {
        settings.logDirectory = QFileInfo(parser.value(u"log-directory"_s)).absoluteFilePath();
    }
    return {};
}

QList<QCommandLineOption> aloneOptions() {
    return {{u"rank"_s, u"Run only this rank of the recording, from its data log."_s, u"number"_s},
            {u"executable"_s, u"With --rank, run this file instead of the recorded path."_s, u"file"_s},
            {u"ignore-sends"_s, u"With --rank, go on when the rank sends other data than recorded."_s}};
}

QCommandLineOption fromSaveOption() {
    return {
        u"from-save"_s,
        u"Restore the ranks from this save of the flight recorder (default: the latest). `stopline info` lists the saves."_s,
        u"number"_s};
}

QString readFromSaveOption(const QCommandLineParser& parser, replay::AloneOptions& options) {
    if (!parser.isSet(fromSaveOption())) {
        return {};
    }
    const QString text = parser.value(fromSaveOption());
    options.save = text.toInt();
    return options.save > 0 ? QString()
                            : u"--from-save needs the number of a save, from 1, not `%1`."_s.arg(text);
}

QString readAloneOptions(const QCommandLineParser& parser, replay::AloneOptions& options) {
    options.ignoreSends = parser.isSet(u"ignore-sends"_s);
    if (parser.isSet(u"executable"_s)) {
        options.program = QFileInfo(parser.value(u"executable"_s)).absoluteFilePath();
    }
    if (!parser.isSet(u"rank"_s)) {
        return options.ignoreSends || !options.program.isEmpty()
                   ? u"--executable and --ignore-sends need --rank."_s
                   : QString();
    }
    bool ok = false;
    options.rank = parser.value(u"rank"_s).toInt(&ok);
    return ok && options.rank >= 0
               ? QString()
               : u"--rank needs a rank's number, not `%1`."_s.arg(parser.value(u"rank"_s));
}

} // namespace stopline::app
