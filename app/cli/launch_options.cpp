#include "app/cli/launch_options.h"

#include "app/cli/quantity_options.h"
#include "tracelib/format/logs/thread_log.h"
#include "tracelib/format/mapping.h"
#include "app/cli/command_line.h"

#include <QFileInfo>
#include <QProcess>

#include <QRegularExpression>
#include <optional>

namespace stopline::app {

bool parseOptions(QCommandLineParser& parser, QStringList arguments) {
    if (parser.parse(arguments)) {
        return true;
    }
    const auto count = QRegularExpression(QStringLiteral("^np?([0-9]+)$")).match(parser.unknownOptionNames().value(0));
    const qsizetype at = count.hasMatch() ? arguments.indexOf(u'-' + count.captured()) : -1;
    if (at < 0) {
        return false;
    }
    arguments[at] = QStringLiteral("-n=") + count.captured(1);
    return parser.parse(arguments);
}

QString LaunchOptions::read(const QCommandLineParser& parser, replay::LaunchSpec& launch) const {
    const QStringList words = parser.positionalArguments();
    for (const QString& pair : parser.values(environment)) {
        const qsizetype equals = pair.indexOf(u'=');
        if (equals <= 0) {
            return QStringLiteral("--env needs NAME=VALUE, not `%1`.").arg(pair);
        }
        launch.environment.append({pair.left(equals), pair.mid(equals + 1)});
    }
    constexpr SizeRange kKept{.least = trace::kLeastBlockBytes, .most = trace::kMostBlockBytes, .description = u"from 256K to 1024G"};
    if (const QString wrong = readSizeOption(parser, keep.names().first(), kKept, launch.keepBytes); !wrong.isEmpty()) {
        return wrong;
    }
    if (parser.isSet(checkData)) {
        launch.alsoNoted |= trace::kNoteSent;
    }
    if (parser.isSet(checks)) {
        launch.alsoNoted |= trace::kNoteChecks;
    }
    if (parser.isSet(serialThreads)) {
        launch.alsoNoted |= trace::kSerialThreads;
    }
    if (parser.isSet(scheduleTasks)) {
        launch.alsoNoted |= trace::kScheduleTasks;
    }
    for (const QString& names : parser.values(values)) {
        for (const QString& name : names.split(u',')) {
            if (name != QLatin1StringView("getpid")) {
                return QStringLiteral("--values accepts only getpid, not `%1`. Times, random bytes and standard input are always recorded.").arg(name);
            }
        }
    }
    launch.listen = parser.value(listen);
    launch.workingDirectory = parser.value(directory);
    if (!launch.workingDirectory.isEmpty() && !QFileInfo(launch.workingDirectory).isDir()) {
        return QStringLiteral("The working directory %1 does not exist.").arg(launch.workingDirectory);
    }
    launch.inputFile = parser.value(input);
    if (!launch.inputFile.isEmpty() && !QFileInfo(launch.inputFile).isReadable()) {
        return QStringLiteral("The input file %1 cannot be read.").arg(launch.inputFile);
    }
    if (!words.isEmpty() && isLauncherName(words.first())) {
        if (parser.isSet(ranks) || parser.isSet(launcher) || parser.isSet(launcherArgs)) {
            return QStringLiteral(
                       "Give the number of ranks and other options to %1 itself, after its name, or leave "
                       "%1 out.")
                .arg(words.first());
        }
        launch.command = words;
        return {};
    }
    if (parser.isSet(ranks)) {
        bool ok = false;
        launch.ranks = parser.value(ranks).toInt(&ok);
        if (!ok || launch.ranks < 1) {
            return QStringLiteral("-n needs a number of ranks of 1 or more, not `%1`.")
                .arg(parser.value(ranks));
        }
    }
    if (parser.isSet(launcher)) {
        launch.launcher = parser.value(launcher);
    }
    launch.launcherArguments = QProcess::splitCommand(parser.value(launcherArgs));
    if (!words.isEmpty()) {
        launch.program = words.first();
        launch.arguments = words.mid(1);
    }
    return {};
}

} // namespace stopline::app
