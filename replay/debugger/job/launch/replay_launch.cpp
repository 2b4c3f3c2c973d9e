#include "replay/debugger/job/launch/replay_launch.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/debugger/job/launch/run_consent.h"
#include "replay/debugger/launcher/launcher_rewrite.h"
#include "replay/model/recording/recording_reader.h"

#include <QFileInfo>
#include <QRegularExpression>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// Goes by the launcher's name, because asking for its version would run a command from a file.
Result<agent::LauncherCommand> parseByName(const LaunchSpec& spec) {
    return spec.command.isEmpty()
               ? agent::buildCommand(spec.launcher, agent::kindFromName(spec.launcher), spec.ranks,
                                     spec.launcherArguments, QStringList(spec.program) + spec.arguments)
               : agent::parseCommand(spec.command, agent::kindFromWords(spec.command));
}

QVector<std::pair<QString, QString>> variablesOfOptions(agent::LauncherCommand command) {
    for (agent::AppContext& context : command.contexts) {
        context.program.clear();
    }
    QVector<std::pair<QString, QString>> variables;
    for (const QString& variable : agent::takeVariables(command)) {
        variables.append({variable.section(u'=', 0, 0), variable.section(u'=', 1)});
    }
    return variables;
}

/// Of the old options, only the numbers of ranks and the environment variables have a meaning for all
/// launchers.
void changeLauncher(agent::LauncherCommand& command, const QString& launcher, LaunchSpec& spec) {
    spec.environment += variablesOfOptions(command);
    command.launcher = launcher;
    command.kind = agent::kindFromName(launcher);
    for (agent::AppContext& context : command.contexts) {
        context.options =
            context.ranks > 0 ? QStringList{u"-n"_s, QString::number(context.ranks)} : QStringList();
    }
}

} // namespace

QStringList recordedCommand(const RecordingFile& file) {
    QStringList words;
    for (const std::string& word : file.command) {
        words << fromNative(word);
    }
    return words;
}

QVector<std::pair<QString, QString>> recordedVariables(const RecordingFile& file) {
    LaunchSpec spec;
    spec.command = recordedCommand(file);
    const auto parsed = parseByName(spec);
    return parsed ? variablesOfOptions(parsed.value()) : QVector<std::pair<QString, QString>>();
}

static LaunchSpec buildRecordedLaunch(const RecordingFile& file, const LauncherChoice& choice) {
    LaunchSpec spec;
    spec.command = recordedCommand(file);
    spec.workingDirectory = fromNative(file.directory);
    spec.alsoNoted = file.noted;
    const auto parsed = parseByName(spec);
    if (spec.command.isEmpty() || !parsed) {
        return spec; // starting it reports the error
    }
    agent::LauncherCommand command = parsed.value();
    if (!choice.launcher.isEmpty()) {
        changeLauncher(command, choice.launcher, spec);
        if (!file.ranks.empty() && !file.ranks.front().directory.empty()) { // an option may have chosen it
            spec.workingDirectory = fromNative(file.ranks.front().directory);
        }
    }
    agent::supplyRankCount(command,
                           static_cast<int>(std::ranges::count(file.ranks, kFirstJob, &RecordedRank::job)));
    command.contexts.first().options += choice.arguments;
    spec.command = agent::commandWords(command);
    return spec;
}

LaunchSpec recordedLaunch(const RecordingFile& file, const LauncherChoice& choice) {
    RunConsent::require(file);
    return buildRecordedLaunch(file, choice);
}

QString recordedLaunchLine(const RecordingFile& file, const LauncherChoice& choice) {
    return shellLineOf(withoutLauncherOutput(buildRecordedLaunch(file, choice)));
}

LaunchSpec withoutLauncherOutput(LaunchSpec spec) {
    if (const auto parsed = parseByName(spec); parsed && !spec.alone) {
        if (agent::LauncherCommand command = parsed.value(); !agent::takeOutputFiles(command).isEmpty()) {
            spec.command = agent::commandWords(command);
        }
    }
    return spec;
}

QStringList launcherOutputFiles(const LaunchSpec& spec) {
    static const QRegularExpression kPlaceholder(uR"(%\d*.|\{\{.*?\}\})"_s);
    const auto parsed = parseByName(spec);
    agent::LauncherCommand command = parsed ? parsed.value() : agent::LauncherCommand();
    QStringList patterns;
    for (const QString& file : agent::takeOutputFiles(command)) {
        patterns << QFileInfo(file).fileName().replace(kPlaceholder, u"*"_s) +
                        u'*'; // Open MPI appends the rank
    }
    return patterns;
}

QString shellLineOf(const LaunchSpec& spec) {
    QString line = agent::joinWords({u"cd"_s, spec.workingDirectory}) + u" && "_s;
    for (const auto& [name, value] : spec.environment) {
        line += agent::joinWords({name}) + u'=' + agent::joinWords({value}) + u' ';
    }
    return printable(line + agent::joinWords(spec.command));
}

QString printable(const QString& text) {
    QString shown;
    for (const QChar character : text) {
        shown += character.isPrint() && (!character.isSpace() || character == u' ')
                     ? QString(character)
                     : u"\\u%1"_s.arg(static_cast<int>(character.unicode()), 4, 16, QChar(u'0'));
    }
    return shown;
}

} // namespace stopline::replay
