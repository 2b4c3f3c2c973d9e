#include "app/dap/launch_config.h"

#include "app/dap/request.h"
#include "app/dispatch/line_spelling.h"

#include <QDir>
#include <QFileInfo>

namespace stopline::app::dap {

using namespace Qt::StringLiterals;
using enum Field::Type;

namespace {

std::vector<Field> configFields() {
    return {{u"program", Text},       {u"args", Texts},
            {u"ranks", Integer},      {u"launcher", Text},
            {u"command", Texts},      {u"launcherArgs", Texts},
            {u"recording", Text},     {u"cores", Texts},
            {u"cwd", Text},           {u"env", Object},
            {u"input", Text},         {u"checks", Boolean},
            {u"options", Texts},      {u"stopOnEntry", Boolean},
            {u"stopOnExit", Boolean}, {u"libraryFrames", Boolean},
            {u"noDebug", Boolean},    {u"sourceMap", Object}};
}

Result<QVector<std::pair<QString, QString>>> readPairs(const QJsonObject& arguments, QStringView name) {
    QVector<std::pair<QString, QString>> pairs;
    const QJsonObject object = arguments[name].toObject();
    for (const QString& key : object.keys()) {
        if (key.isEmpty() || !object[key].isString()) {
            return failure(u"`%1` must map names to strings, and `%2` does not."_s.arg(name, key));
        }
        pairs.append({key, object[key].toString()});
    }
    return pairs;
}

Result<QStringList> attachWords(const QJsonObject& arguments) {
    const QString program = arguments[u"program"].toString();
    if (const QStringList cores = textsOf(arguments[u"cores"]); !cores.isEmpty() && !program.isEmpty()) {
        return QStringList{u"cores"_s, u"--"_s, program} + cores;
    }
    const QStringList pids = textsOf(arguments[u"processId"]).join(u' ').split(u' ', Qt::SkipEmptyParts);
    const int single = arguments[u"processId"].toInt();
    if (single <= 0 &&
        (pids.isEmpty() || std::ranges::any_of(pids, [](auto& pid) { return pid.toInt() < 1; }))) {
        return failure(u"To attach, set `processId` to the pid of the launcher, or to a list of the ranks' "
                       u"pids. To open core files, set `program` and `cores`."_s);
    }
    return QStringList{u"attach"_s} + (single > 0 ? QStringList{QString::number(single)} : pids);
}

Result<QStringList> launchWords(const QJsonObject& arguments) {
    const QString program = arguments[u"program"].toString();
    const QString recording = arguments[u"recording"].toString();
    const QStringList command = textsOf(arguments[u"command"]);
    if (int(!program.isEmpty()) + int(!recording.isEmpty()) + int(!command.isEmpty()) != 1) {
        return failure(u"The configuration needs exactly one of `program`, `command` and `recording`."_s);
    }
    QStringList words;
    for (const QString& name : {u"ranks"_s, u"launcher"_s, u"input"_s}) {
        if (const QString value = arguments[name].toVariant().toString(); !value.isEmpty()) {
            words << u"--%1=%2"_s.arg(name, value);
        }
    }
    if (arguments[u"checks"].toBool()) {
        words << u"--checks"_s;
    }
    if (!recording.isEmpty()) {
        return words << u"open"_s << QFileInfo(recording).absoluteFilePath();
    }
    words << u"--"_s;
    if (command.isEmpty()) {
        const bool local = !program.contains(u'/') && QFileInfo(program).isFile();
        return words << (local ? u"./"_s + program : program) << textsOf(arguments[u"args"]);
    }
    if (!isLauncherName(command.first()) || !textsOf(arguments[u"launcherArgs"]).isEmpty()) {
        return failure(u"`command` is the whole command line of a launcher, such as mpirun or srun, with its "
                       u"options. Otherwise use `program`, `launcher` and `launcherArgs`."_s);
    }
    return words << command << textsOf(arguments[u"args"]);
}

/// Editors keep their own settings in a configuration, and start their internal keys with an underscore.
bool isKeyOfEditor(const QString& key) {
    static const QStringList kKeys =
        u"type request name preLaunchTask postDebugTask preRestartTask postRestartTask presentation "
        u"internalConsoleOptions debugServer serverReadyAction suppressMultipleSessionWarning linux osx windows"_s
            .split(u' ');
    return key.startsWith(u'_') || kKeys.contains(key);
}

/// Another editor may add further keys of its own, so an unknown one is no error.
QStringList notesOnUnknownKeys(const QJsonObject& arguments, StartKind kind) {
    static const QStringList kOnlyOfAttach{u"processId"_s, u"cores"_s};
    static const QStringList kOnlyOfLaunch =
        u"args ranks launcher launcherArgs command recording env input checks"_s.split(u' ');
    QStringList known{u"processId"_s};
    for (const Field& field : configFields()) {
        known << field.name.toString();
    }
    const bool attaches = kind == StartKind::Attach;
    QStringList notes;
    for (const QString& key : arguments.keys()) {
        if ((attaches ? kOnlyOfLaunch : kOnlyOfAttach).contains(key)) {
            notes << u"The configuration's key `%1` has no effect in the request `%2`."_s.arg(
                key, attaches ? u"attach"_s : u"launch"_s);
        } else if (!known.contains(key) && !isKeyOfEditor(key)) {
            const QString meant = closestWord(key, known);
            notes << u"The configuration's key `%1` is unknown, and has no effect."_s.arg(key) +
                         (meant.isEmpty() ? meant : u" Did you mean `%1`?"_s.arg(meant));
        }
    }
    return notes;
}

} // namespace

Result<LaunchConfig> readLaunchConfig(const QJsonObject& arguments, StartKind kind) {
    if (const Status checked = checkFields(arguments, configFields()); !checked) {
        return checked.error();
    }
    LaunchConfig config;
    config.directory = arguments[u"cwd"].toString();
    if (!config.directory.isEmpty() && !QDir::setCurrent(config.directory)) {
        return failure(u"The directory %1 cannot be entered. Correct `cwd`."_s.arg(config.directory));
    }
    const auto words = kind == StartKind::Attach ? attachWords(arguments) : launchWords(arguments);
    const auto environment = readPairs(arguments, u"env");
    const auto sourceMap = readPairs(arguments, u"sourceMap");
    if (!words) {
        return failure((QStringList{words.error().text} + notesOnUnknownKeys(arguments, kind)).join(u' '));
    }
    if (!environment) {
        return environment.error();
    }
    if (!sourceMap) {
        return sourceMap.error();
    }
    config.line = parseCommandLine(textsOf(arguments[u"options"]) + words.value());
    if (config.line.mode == RunMode::Invalid) {
        return failure(config.line.text);
    }
    if (config.line.mode != RunMode::Window || !config.line.scriptFile.isEmpty()) {
        return failure(u"`options` takes the options of a debugging session, such as --keep=2G. It takes no "
                       u"subcommand and no script."_s);
    }
    config.line.notes += notesOnUnknownKeys(arguments, kind);
    config.noDebug = arguments[u"noDebug"].toBool();
    config.line.stopAtStart = arguments[u"stopOnEntry"].toBool(config.line.stopAtStart) && !config.noDebug;
    config.line.launch.environment += environment.value();
    config.line.launch.launcherArguments += textsOf(arguments[u"launcherArgs"]);
    config.line.replayLauncher.arguments += textsOf(arguments[u"launcherArgs"]);
    config.sourceMap = sourceMap.value();
    config.stopOnExit = arguments[u"stopOnExit"].toBool(true) && !config.noDebug && kind == StartKind::Launch;
    config.libraryFrames = arguments[u"libraryFrames"].toBool();
    return config;
}

} // namespace stopline::app::dap
