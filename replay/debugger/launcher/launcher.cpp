#include "replay/debugger/launcher/launcher.h"

#include "replay/protocol/agent_protocol.h"
#include "replay/debugger/launcher/launcher_options.h"
#include "replay/protocol/launcher_variables.h"

#include <QFileInfo>
#include <QProcess>
#include <QRegularExpression>

#include <algorithm>

namespace stopline::agent {
namespace {

Error parseError(const QString& text) {
    return {ErrorCode::BadAnswer, text};
}

QString exportedNames() {
    return QLatin1StringView(kConnectVariable) + u',' + QLatin1StringView(kTokenVariable);
}

bool isOneOf(const QString& word, std::initializer_list<const char*> options) {
    return std::any_of(options.begin(), options.end(), [&](const char* option) {
        const QLatin1StringView name(option);
        return word == QStringLiteral("-") + name || word == QStringLiteral("--") + name;
    });
}

/// Reads one context from `at` to the next ":" or the end.
Result<AppContext> parseContext(const QStringList& words, qsizetype& at, LauncherKind kind) {
    AppContext context;
    const qsizetype end = kind == LauncherKind::Flux // it runs one program
                              ? words.size()
                              : std::find(words.begin() + at, words.end(), QStringLiteral(":")) - words.begin();
    while (at < end && words.at(at).startsWith(u'-') && words.at(at).size() > 1) {
        const QString option = words.at(at++);
        if (option == QLatin1StringView("--")) {
            break;
        }
        static const QRegularExpression attachedCount(QStringLiteral("^(-np?)([0-9]+)$"));
        if (const auto count = attachedCount.match(option); count.hasMatch() && !joinsLetters(kind)) {
            context.ranks = count.captured(2).toInt();
            context.options << count.captured(1) << count.captured(2); // not every mpirun takes them as one word
            continue;
        }
        const OptionInfo info = optionInfo(kind, option);
        if (info.values < 0) {
            const auto marker = std::find(words.begin() + at, words.begin() + end, QStringLiteral("--"));
            if (marker == words.begin() + end) {
                return parseError(
                    QStringLiteral("The launcher option %1 is not known to Stopline, so it cannot tell "
                                   "where the program begins. Write -- before the program.")
                        .arg(option));
            }
            // The user says where the program begins.
            context.options << option;
            while (words.at(at) != QLatin1StringView("--")) {
                context.options << words.at(at++);
            }
            continue;
        }
        if (at + info.values > end) {
            return parseError(QStringLiteral("The launcher option %1 lacks its value.").arg(option));
        }
        if (info.role == OptionRole::Programs) {
            return parseError(
                QStringLiteral("The launcher option %1 takes the programs from a file. Stopline has to "
                               "put its agent before each program: give them on the command line.")
                    .arg(option));
        }
        if (info.role == OptionRole::Ranks) {
            context.ranks = (info.values > 0 ? words.at(at) : info.attached).toInt();
        }
        context.options << option << words.mid(at, info.values);
        at += info.values;
    }
    context.program = words.mid(at, end - at);
    at = end;
    if (context.program.isEmpty()) {
        return parseError(QStringLiteral("No program after the launcher's options%1.")
                              .arg(context.options.isEmpty()
                                       ? QString()
                                       : QStringLiteral(" (%1)").arg(joinWords(context.options))));
    }
    return context;
}

/// Options of one context so that the agent's two variables reach the rank.
QStringList exportingOptions(const LauncherCommand& command, const AppContext& context,
                             bool exportEnvironment) {
    QStringList options = context.options;
    const auto extend = [&options](qsizetype at) { options[at] += u',' + exportedNames(); };
    if (command.kind == LauncherKind::OpenMpi4 || command.kind == LauncherKind::OpenMpi5) {
        if (exportEnvironment) {
            options << QStringLiteral("-x") << QLatin1StringView(kConnectVariable) << QStringLiteral("-x")
                    << QLatin1StringView(kTokenVariable);
        }
    } else if (command.kind == LauncherKind::Mpich) {
        for (const QString& option : command.contexts.first().options) {
            if (isOneOf(option, {"pmi-port"}) && command.ranks() > 0) { // hydra then sets no PMI_SIZE
                options << QStringLiteral("-env") << QLatin1StringView(kSizeVariable) << QString::number(command.ranks());
            }
        }
        bool none = false;
        for (qsizetype i = 0; i < options.size(); ++i) {
            if (isOneOf(options.at(i), {"envlist", "genvlist"}) && i + 1 < options.size()) {
                extend(i + 1);
                return options;
            }
            if (isOneOf(options.at(i), {"envnone"})) {
                options[i] = QStringLiteral("-envlist");
                options.insert(i + 1, exportedNames());
                return options;
            }
            none = none || isOneOf(options.at(i), {"genvnone"});
        }
        // Global options stand in the first context, but hold for all.
        for (const QString& option : command.contexts.first().options) {
            none = none || isOneOf(option, {"genvnone", "genvlist"});
        }
        if (none) {
            options << QStringLiteral("-envlist") << exportedNames();
        }
    } else if (command.kind == LauncherKind::Srun) {
        for (qsizetype i = 0; i < options.size(); ++i) {
            const bool apart = options.at(i) == QLatin1StringView("--export") && i + 1 < options.size();
            if (!apart && !options.at(i).startsWith(QLatin1StringView("--export="))) {
                continue;
            }
            const QString value = apart ? options.at(i + 1) : options.at(i).mid(9);
            const QString wanted = value == QLatin1StringView("NONE") ? exportedNames()
                                   : value.split(u',').contains(QStringLiteral("ALL"))
                                       ? value
                                       : value + u',' + exportedNames();
            options[apart ? i + 1 : i] = apart ? wanted : QStringLiteral("--export=") + wanted;
        }
    }
    return options;
}

QStringList assemble(const LauncherCommand& command, const QString& agent, bool exportEnvironment) {
    QStringList words = leadingWords(command);
    for (qsizetype i = 0; i < command.contexts.size(); ++i) {
        const AppContext& context = command.contexts.at(i);
        if (i > 0) {
            words << QStringLiteral(":");
        }
        if (agent.isEmpty()) {
            words << context.options;
        } else {
            words << exportingOptions(command, context, exportEnvironment) << agent;
        }
        words << context.program;
    }
    return words;
}

} // namespace

int LauncherCommand::ranks() const {
    int sum = 0;
    for (const AppContext& context : contexts) {
        if (context.ranks <= 0) {
            return 0;
        }
        sum += context.ranks;
    }
    return sum;
}

QString joinWords(const QStringList& words) {
    static const QRegularExpression plain(QStringLiteral("^[A-Za-z0-9_@%+=:,./^-]+$"));
    QStringList quoted;
    for (QString word : words) {
        if (!plain.match(word).hasMatch()) {
            word = u'\'' + word.replace(u'\'', QStringLiteral("'\\''")) + u'\'';
        }
        quoted << word;
    }
    return quoted.join(u' ');
}

LauncherKind kindFromVersion(const QString& versionText) {
    static const QRegularExpression openMpi(QStringLiteral("\\((?:Open MPI|OpenRTE)\\) v?(\\d+)\\."));
    if (const auto match = openMpi.match(versionText); match.hasMatch()) {
        return match.captured(1).toInt() >= 5 ? LauncherKind::OpenMpi5 : LauncherKind::OpenMpi4;
    }
    if (versionText.contains(QLatin1StringView("(PRRTE)")) ||
        versionText.contains(QLatin1StringView("prterun"))) {
        return LauncherKind::OpenMpi5;
    }
    if (versionText.contains(QLatin1StringView("HYDRA")) ||
        versionText.contains(QLatin1StringView("MPICH")) ||
        versionText.contains(QLatin1StringView("Intel(R) MPI")) ||
        versionText.contains(QLatin1StringView("MVAPICH"))) {
        return LauncherKind::Mpich;
    }
    if (versionText.startsWith(QLatin1StringView("mpiexec version ")) && versionText.contains(QLatin1StringView(" revision "))) {
        return LauncherKind::Pals;
    }
    return versionText.startsWith(QLatin1StringView("slurm ")) ? LauncherKind::Srun : LauncherKind::Unknown;
}

LauncherKind kindFromName(const QString& launcher) {
    const QString name = QFileInfo(launcher).fileName();
    if (name == QLatin1StringView("srun")) {
        return LauncherKind::Srun;
    }
    if (name == QLatin1StringView("flux")) {
        return LauncherKind::Flux;
    }
    if (name == QLatin1StringView("prterun")) {
        return LauncherKind::OpenMpi5;
    }
    if (name.endsWith(QLatin1StringView(".hydra")) || name.endsWith(QLatin1StringView(".mpich"))) {
        return LauncherKind::Mpich;
    }
    return LauncherKind::Unknown;
}

LauncherKind kindFromWords(const QStringList& command) {
    const LauncherKind named = kindFromName(command.value(0));
    const Result<LauncherCommand> asPals = parseCommand(command, LauncherKind::Pals);
    if (named != LauncherKind::Unknown || !asPals) {
        return named;
    }
    static const QRegularExpression own(QStringLiteral(
        R"(^(--(depth|cpu-bind|mem-bind|pmi|rlimits|(no-)?(transfer|vni|label|line-buffer|abort-on-failure))\b(?!-)|-d \d+$|--?env[ =]\w+=))"));
    for (const AppContext& context : asPals.value().contexts) {
        for (qsizetype i = 0; i < context.options.size(); ++i) {
            if (own.match(context.options.mid(i, 2).join(u' ')).hasMatch()) {
                return LauncherKind::Pals;
            }
        }
    }
    return LauncherKind::Unknown;
}

LauncherKind detectLauncher(const QString& launcher) {
    if (const LauncherKind kind = kindFromName(launcher); kind != LauncherKind::Unknown) {
        return kind;
    }
    QProcess process;
    process.setProcessChannelMode(QProcess::MergedChannels);
    process.start(launcher, {QStringLiteral("--version")});
    process.closeWriteChannel();
    if (!process.waitForFinished(5000)) {
        process.kill();
        process.waitForFinished(1000);
        return LauncherKind::Unknown;
    }
    return kindFromVersion(QString::fromLocal8Bit(process.readAll()));
}

Result<LauncherCommand> parseCommand(const QStringList& words, LauncherKind kind) {
    if (words.isEmpty()) {
        return parseError(QStringLiteral("The command line is empty."));
    }
    LauncherCommand command;
    command.launcher = words.first();
    command.kind = kind;
    qsizetype at = 1;
    if (kind == LauncherKind::Flux) {
        while (words.value(at).startsWith(u'-')) {
            command.fluxOptions << words.at(at++);
        }
        if (words.value(at++) != QLatin1StringView("run")) {
            return parseError(QStringLiteral("Stopline starts Flux jobs with `flux run` only. For a batch job, put "
                                             "`stopline record flux run ...` into the script of `flux batch`."));
        }
    }
    while (true) {
        Result<AppContext> context = parseContext(words, at, kind);
        if (!context) {
            return context.error();
        }
        command.contexts << context.value();
        if (at >= words.size()) {
            return command;
        }
        ++at; // the colon
    }
}

Result<LauncherCommand> buildCommand(const QString& launcher, LauncherKind kind, int ranks,
                                     const QStringList& launcherArguments, const QStringList& program) {
    if (ranks < 1) {
        return parseError(QStringLiteral("The number of ranks must be at least 1."));
    }
    if (program.isEmpty()) {
        return parseError(QStringLiteral("No program is given."));
    }
    LauncherCommand command;
    command.launcher = launcher;
    command.kind = kind;
    AppContext context;
    context.ranks = ranks;
    context.options = QStringList{QStringLiteral("-n"), QString::number(ranks)} + launcherArguments;
    context.program = program;
    command.contexts << context;
    return command;
}

QStringList leadingWords(const LauncherCommand& command) {
    QStringList words{command.launcher};
    if (command.kind == LauncherKind::Flux) {
        words << command.fluxOptions << QStringLiteral("run");
    }
    return words;
}

QStringList withAgent(const LauncherCommand& command, const QString& agent, bool exportEnvironment) {
    return assemble(command, agent, exportEnvironment);
}

QStringList withoutAgent(const LauncherCommand& command) {
    return assemble(command, {}, false);
}

} // namespace stopline::agent
