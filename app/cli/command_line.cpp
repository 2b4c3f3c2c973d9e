#include "app/cli/command_line.h"

#include "app/cli/debug_log_option.h"
#include "app/cli/diff_options.h"
#include "app/cli/each_job_options.h"
#include "app/cli/launch_options.h"
#include "app/cli/subcommands.h"
#include "replay/job/launch/slurm_step.h"
#include "app/cli/rewind_options.h"
#include "tracelib/format/each_job.h"

#include <QCommandLineParser>
#include <QFileInfo>
#include <QProcess>

namespace stopline::app {

namespace {

struct Options {
    LaunchOptions launch;
    QCommandLineOption run{QStringLiteral("run"), QStringLiteral("Start the job at once.")};
    QCommandLineOption stopAtStart{QStringLiteral("stop-at-start"),
                                   QStringLiteral("Stop every rank before main.")};
    QCommandLineOption cli{QStringLiteral("cli"), QStringLiteral("Debug at a prompt in this terminal, without a window.")};
    QCommandLineOption batch{
        QStringLiteral("batch"),
        QStringLiteral("Run a script without a window; - reads standard input. `--batch --help` lists the verbs."),
        QStringLiteral("file")};
    QCommandLineOption json{QStringLiteral("json"), QStringLiteral("With --batch, print one JSON object per verb.")};
    QCommandLineOption wait{QStringLiteral("wait"),
                            QStringLiteral("Time limit of each wait in a script (default 60)."),
                            QStringLiteral("seconds")};
    QCommandLineOption verbose{
        QStringLiteral("verbose"),
        QStringLiteral("Include pids, addresses, full paths and notes in script output.")};
    QCommandLineOption sessionScript{
        QStringLiteral("session-script"),
        QStringLiteral("Run a script in the window, then close it."), QStringLiteral("file")};
    QCommandLineOption screenshots{QStringLiteral("screenshots"),
                                   QStringLiteral("Directory for the `screenshot` verb of --session-script."),
                                   QStringLiteral("directory")};
    QCommandLineOption transcript{QStringLiteral("transcript"),
                                  QStringLiteral("Copy script output to this file."),
                                  QStringLiteral("file")};
    QCommandLineOption screenshot{QStringLiteral("screenshot"),
                                  QStringLiteral("Save a picture of the window as it opens, then quit."),
                                  QStringLiteral("file")};
    QCommandLineOption style{QStringLiteral("style"), QStringLiteral("Colours: light, dark or system."),
                             QStringLiteral("name")};
    QCommandLineOption historyEvents{
        QStringLiteral("history-events"),
        QStringLiteral("Maximum number of events to keep, over all ranks (default 500000000; 0 keeps all). The oldest are "
                       "dropped."),
        QStringLiteral("count")};
    QCommandLineOption historySize{
        QStringLiteral("history-size"),
        QStringLiteral("Maximum memory for the events of all ranks (default 1G; 0 keeps all). The oldest are dropped."),
        QStringLiteral("size")};
    QCommandLineOption replayBy{
        QStringLiteral("replay-by"),
        QStringLiteral("How replay reproduces wildcard matches. source (default) forces the recorded source. tag marks "
                       "only the messages that raced. tag-bounded also limits how many of them MPI buffers."),
        QStringLiteral("source|tag|tag-bounded")};
    QCommandLineOption help{{QStringLiteral("h"), QStringLiteral("help")}, QStringLiteral("Show this text.")};
    QCommandLineOption version{QStringLiteral("version"), QStringLiteral("Show the version.")};

    [[nodiscard]] QList<QCommandLineOption> all() const {
        return launch.all() + rewindOptions() + aloneOptions() + QList{referenceOption(), chosenJobOption()} + diffOptions() +
               QList<QCommandLineOption>{run,         stopAtStart, cli, batch, json, wait,  verbose, sessionScript,
                                                        screenshots, transcript,  screenshot, style, historyEvents, historySize, replayBy, debugLogOption(), help, version};
    }
};

CommandLine invalid(const QString& text) {
    CommandLine result;
    result.mode = RunMode::Invalid;
    result.text = text;
    return result;
}

CommandLine print(const QString& text) {
    CommandLine result;
    result.mode = RunMode::Print;
    result.text = text;
    return result;
}

bool isExternalCommand(const QString& word) {
    return word == u"attach" || word == u"cores";
}

} // namespace

Result<replay::ExternalRanks> readExternal(const QStringList& words) {
    if (words.first() == u"cores") {
        return words.size() > 2 ? replay::findCoreRanks(words.at(1), words.mid(2))
                                : Error{ErrorCode::Unavailable, QStringLiteral("usage: stopline cores PROGRAM CORE…")};
    }
    if (const QString step = words.size() == 2 ? replay::slurmStepOf(words.last()) : QString(); !step.isEmpty()) {
        return replay::findStepRanks(step);
    }
    QList<qint64> pids;
    for (const QString& word : words.mid(1)) {
        pids << std::max(0, word.toInt());
    }
    return !pids.isEmpty() && !pids.contains(0) ? replay::findRunningRanks(pids)
                                                : Error{ErrorCode::Unavailable, QStringLiteral("usage: stopline attach PID… | JOB.STEP")};
}

bool isLauncherName(const QString& word) {
    return std::ranges::count(jobs::kLauncherNames, QFileInfo(word).fileName().toStdString()) != 0;
}

CommandLine parseCommandLine(const QStringList& arguments) {
    if (const auto subcommand = parseSubcommand(arguments)) {
        return *subcommand;
    }
    const Options options;
    QCommandLineParser parser;
    parser.setApplicationDescription(
        QStringLiteral("Stopline is a debugger for MPI programs that can go back to any message.\n\n"
                       "  stopline -n 4 ./app args              debug 4 ranks, started by mpirun\n"
                       "  stopline mpirun -n 4 ./app args       use the launcher's own command line\n"
                       "  stopline --cli -n 4 ./app             debug at a prompt in the terminal\n"
                       "  stopline --batch script -n 4 ./app    run a script without a window\n"
                       "  stopline --job 1 ./job.sh             debug the first job that a script starts\n"
                       "  stopline dap                          serve an editor, such as VS Code\n"
                       "  stopline attach PID                   attach to the local ranks of a launcher\n"
                       "  stopline attach JOB.STEP              attach to all ranks of a Slurm step\n"
                       "  stopline cores ./app core.*           open core files as ranks\n"
                       "  stopline record -n 4 ./app            record without gdb, into run.stopline\n"
                       "  stopline open run.stopline            view and replay a recording\n"
                       "  stopline replay run.stopline --rank 3 run one rank alone, from its data log\n"
                       "  stopline verify run.stopline          check that its ranks replay exactly\n"
                       "  stopline info run.stopline            summarise a recording\n"
                       "  stopline diff good.stopline bad.stopline  find the first difference between two runs\n"
                       "  stopline export --help                convert a recording for other tools\n"
                       "  stopline explain -n 4 ./app           find the cause of a hang, crash or wrong number\n"
                       "  stopline check -n 4 ./app             report deadlocks and misuse of MPI\n"
                       "  stopline doctor -n 4 ./app            check the installation and the job\n\n"
                       "Arguments after the program are passed to the program."));
    parser.setSingleDashWordOptionMode(QCommandLineParser::ParseAsLongOptions);
    parser.setOptionsAfterPositionalArgumentsMode(QCommandLineParser::ParseAsPositionalArguments);
    parser.addOptions(options.all());
    parser.addPositionalArgument(QStringLiteral("program"),
                                 QStringLiteral("Program to debug, or an MPI launcher."),
                                 QStringLiteral("[program"));
    parser.addPositionalArgument(QStringLiteral("args"), QStringLiteral("Its arguments."),
                                 QStringLiteral("[args…]]"));

    bool parsed = parseOptions(parser, QStringList{QStringLiteral("stopline")} + arguments);
    // With -n, the word names a program.
    const bool external = isExternalCommand(parser.positionalArguments().value(0)) && !parser.isSet(QStringLiteral("n"));
    if (parsed && (external || parser.positionalArguments().value(0) == u"open")) { // no program follows that could own the options
        parser.setOptionsAfterPositionalArgumentsMode(QCommandLineParser::ParseAsOptions);
        parsed = parseOptions(parser, QStringList{QStringLiteral("stopline")} + arguments);
    }
    // `--batch --help` reads as "a script called --help": nobody has one.
    if (parser.value(options.batch) == QLatin1StringView("--help") ||
        (parser.isSet(options.help) && parser.isSet(options.batch))) {
        CommandLine result;
        result.mode = RunMode::ScriptHelp;
        return result;
    }
    if (!parsed) {
        return invalid(parser.errorText() + QStringLiteral(" `stopline --help` lists the options."));
    }
    if (parser.isSet(options.help)) {
        // There is no application object yet that could tell the parser the program's name.
        return print(
            parser.helpText().replace(QStringLiteral("<executable_name>"), QStringLiteral("stopline")));
    }
    if (parser.isSet(options.version)) {
        return print(QStringLiteral("stopline " STOPLINE_VERSION "\n"));
    }

    CommandLine result;
    result.debugLog = parser.value(debugLogOption());
    const QStringList words = parser.positionalArguments();
    if (!words.isEmpty() && words.first() == QLatin1StringView("open")) {
        if (words.size() != 2) {
            return invalid(QStringLiteral("`stopline open FILE` opens one recording. A program that is called open is "
                                          "given with its path: ./open"));
        }
        result.openFile = words.at(1);
        result.replayLauncher = {parser.value(options.launch.launcher), QProcess::splitCommand(parser.value(options.launch.launcherArgs))};
    } else if (external) {
        const auto found = readExternal(words);
        if (!found) {
            return invalid(found.error().text);
        }
        result.external = found.value();
        result.launch.program = found.value().ranks.begin()->second.program;
        result.launch.ranks = found.value().size;
    } else if (const QString wrong = options.launch.read(parser, result.launch); !wrong.isEmpty()) {
        return invalid(wrong);
    }
    if (const QString wrong = readAloneOptions(parser, result.alone); !wrong.isEmpty()) {
        return invalid(wrong);
    }
    if (const QString wrong = readChosenJobOption(parser, result); !wrong.isEmpty()) {
        return invalid(wrong);
    }
    if (result.alone.rank >= 0 && result.openFile.isEmpty()) {
        return invalid(QStringLiteral("--rank needs a recording: stopline open run.stopline --rank 3"));
    }
    if (parser.isSet(options.batch) && parser.isSet(options.sessionScript)) {
        return invalid(
            QStringLiteral("--batch works without a window, --session-script inside one: give one of them."));
    }
    result.prompt = parser.isSet(options.cli);
    if (result.prompt && (parser.isSet(options.batch) || parser.isSet(options.sessionScript))) {
        return invalid(QStringLiteral("--cli reads verbs from the terminal, so it takes no script."));
    }
    result.json = parser.isSet(options.json);
    if (result.json && !parser.isSet(options.batch)) {
        return invalid(QStringLiteral("--json needs a script: stopline --batch FILE --json -n 4 ./app"));
    }
    if (result.prompt || parser.isSet(options.batch)) {
        result.mode = RunMode::Batch;
        result.scriptFile = parser.value(options.batch);
    } else {
        result.scriptFile = parser.value(options.sessionScript);
    }
    if (parser.isSet(options.wait)) {
        bool ok = false;
        const int seconds = parser.value(options.wait).toInt(&ok);
        if (!ok || seconds < 1) {
            return invalid(QStringLiteral("--wait needs a number of seconds of 1 or more, not `%1`.")
                               .arg(parser.value(options.wait)));
        }
        result.wait = std::chrono::seconds(seconds);
    }
    if (parser.isSet(options.historyEvents)) {
        bool ok = false;
        result.historyEvents = parser.value(options.historyEvents).toULongLong(&ok);
        if (!ok || (result.historyEvents != 0 && result.historyEvents < 1000)) {
            return invalid(QStringLiteral("--history-events needs a number of 1000 or more, or 0 for all, not `%1`.")
                               .arg(parser.value(options.historyEvents)));
        }
    }
    if (parser.isSet(options.historySize)) {
        result.historyBytes = bytesOf(parser.value(options.historySize));
        if (!result.historyBytes || (*result.historyBytes != 0 && *result.historyBytes < quint64{1} << 20)) {
            return invalid(QStringLiteral("--history-size needs a size of at least 1M, such as 512M or 4G, or 0 for all, not `%1`.")
                               .arg(parser.value(options.historySize)));
        }
    }
    // The session looks at the environment as well; here it is told where that makes no sense.
    const bool given = parser.isSet(options.replayBy);
    const QString how = given ? parser.value(options.replayBy) : qEnvironmentVariable("STOPLINE_REPLAY_BY", QStringLiteral("source"));
    if (const auto replayBy = replay::replayByOf(how)) {
        result.replayBy = *replayBy;
    } else {
        return invalid(QStringLiteral("%1 is source, tag or tag-bounded, not `%2`.")
                           .arg(given ? QStringLiteral("--replay-by") : QStringLiteral("STOPLINE_REPLAY_BY"), how));
    }
    if (const QString wrong = readRewindOptions(parser, result.rewind); !wrong.isEmpty()) {
        return invalid(wrong);
    }
    if (const QString wrong = readReferenceOptions(parser, result.comparison); !wrong.isEmpty()) {
        return invalid(wrong);
    }
    if (parser.isSet(options.style)) {
        const QString name = parser.value(options.style);
        result.styleGiven = true;
        if (name == QLatin1StringView("light")) {
            result.style = ColourStyle::Light;
        } else if (name == QLatin1StringView("dark")) {
            result.style = ColourStyle::Dark;
        } else if (name != QLatin1StringView("system")) {
            return invalid(QStringLiteral("--style is light, dark or system, not `%1`.").arg(name));
        }
    }
    result.screenshotDirectory = parser.value(options.screenshots);
    result.screenshotFile = parser.value(options.screenshot);
    result.transcript = parser.value(options.transcript);
    result.verbose = parser.isSet(options.verbose);
    result.stopAtStart = parser.isSet(options.stopAtStart);
    result.runAtOnce = parser.isSet(options.run);
    if (result.runAtOnce && !result.hasProgram()) {
        return invalid(QStringLiteral("--run needs a program to run: stopline --run -n 4 ./app"));
    }
    return result;
}

} // namespace stopline::app
