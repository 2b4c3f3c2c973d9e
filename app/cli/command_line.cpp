#include "app/cli/command_line.h"

#include "app/cli/quantity_options.h"
#include "app/cli/command_table.h"
#include "app/cli/consent_option.h"
#include "app/cli/debug_log_option.h"
#include "app/cli/debugger_options.h"
#include "app/cli/diff_options.h"
#include "app/cli/each_job_options.h"
#include "app/cli/explain_options.h"
#include "app/cli/help_text.h"
#include "app/cli/launch_options.h"
#include "app/cli/quantity_variables.h"
#include "app/cli/serve_command_line.h"
#include "app/cli/subcommands.h"
#include "app/cli/usage_errors.h"
#include "replay/debugger/job/launch/slurm_step.h"
#include "app/cli/rewind_options.h"
#include "tracelib/format/each_job.h"

#include <QCommandLineParser>
#include <QFileInfo>
#include <QProcess>

#include <stopline_version.h>

namespace stopline::app {

namespace {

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
                                : Error{ErrorCode::Unavailable, operandErrorText(words.mid(1), u"PROGRAM CORE", QStringLiteral("Name the program first, then its core files: stopline cores PROGRAM CORE…"))};
    }
    if (const QString step = words.size() == 2 ? replay::slurmStepOf(words.last()) : QString(); !step.isEmpty()) {
        return replay::findStepRanks(step);
    }
    const auto refusal = [](const QString& fault) {
        return Error{ErrorCode::Unavailable, fault + QStringLiteral("; usage: stopline attach PID… | JOB.STEP\nGive the pid of mpirun or mpiexec, or a step that `squeue -s` lists.")};
    };
    QList<qint64> pids;
    for (const QString& word : words.mid(1)) {
        if (word.toInt() < 1) {
            return refusal(QStringLiteral("`%1` is not a pid").arg(word));
        }
        pids << word.toInt();
    }
    return pids.isEmpty() ? refusal(QStringLiteral("PID is missing")) : replay::findRunningRanks(pids);
}

bool isLauncherName(const QString& word) {
    return std::ranges::count(jobs::kLauncherNames, QFileInfo(word).fileName().toStdString()) != 0;
}

namespace {

CommandLine parseDebuggerLine(const QStringList& arguments) {
    const DebuggerOptions options;
    const LaunchOptions launch;
    QCommandLineParser parser;
    parser.setSingleDashWordOptionMode(QCommandLineParser::ParseAsLongOptions);
    parser.setOptionsAfterPositionalArgumentsMode(QCommandLineParser::ParseAsPositionalArguments);
    // The options may come before `open`, `attach` and `cores`, so these share the parser.
    parser.addOptions(debuggerCommand().options() + aloneOptions());
    parser.addOption(fromSaveOption());
    // `serve` takes the place of the program's name, before any form of the debugger.
    const bool isServe = arguments.value(0) == u"serve";
    const QStringList all = isServe ? arguments : QStringList{QStringLiteral("stopline")} + arguments;
    if (isServe) {
        parser.addOptions(optionsOfServe());
    }

    bool parsed = parseOptions(parser, all);
    // With -n, the word names a program.
    const bool external = isExternalCommand(parser.positionalArguments().value(0)) && !parser.isSet(QStringLiteral("n"));
    const QString first = parser.positionalArguments().value(0);
    const Subcommand& form = external || first == u"open" ? *findSubcommand(first) : debuggerCommand();
    const Subcommand& command = isServe ? *findSubcommand(arguments.first()) : form;
    const bool servesFile = isServe && namesRecording(first);
    if (parsed && (!form.name.isEmpty() || servesFile)) { // no program follows that could own the options
        parser.setOptionsAfterPositionalArgumentsMode(QCommandLineParser::ParseAsOptions);
        parsed = parseOptions(parser, all);
    }
    // `--batch --help` reads as "a script called --help": nobody has one.
    if (parser.value(options.batch) == QLatin1StringView("--help") ||
        (parser.isSet(QStringLiteral("help")) && parser.isSet(options.batch))) {
        CommandLine result;
        result.mode = RunMode::ScriptHelp;
        return result;
    }
    if (const QString wrong = isServe ? foreignOptionText(parser, command) : QString(); !wrong.isEmpty()) {
        return invalid(wrong);
    }
    if (!parsed) {
        return invalid(optionErrorText(parser, command));
    }
    if (parser.isSet(QStringLiteral("help"))) {
        return print(helpText(command));
    }
    if (parser.isSet(options.version)) {
        return print(QStringLiteral("stopline " STOPLINE_VERSION "\n"));
    }
    if (const QString wrong = strayUnitText(parser, command, arguments); !wrong.isEmpty()) {
        return invalid(wrong);
    }

    CommandLine result;
    result.debugLog = parser.value(debugLogOption());
    result.consents = parser.isSet(consentOption());
    QStringList words = parser.positionalArguments();
    if (servesFile) {
        words.prepend(QStringLiteral("open"));
    }
    if (!words.isEmpty() && words.first() == QLatin1StringView("open")) {
        const QString advice = QStringLiteral("open needs one recording: stopline open run.stopline. To debug a program "
                                              "named open, write ./open.");
        if (const QString wrong = operandErrorText(words.mid(1), u"FILE", advice); !wrong.isEmpty()) {
            return invalid(wrong);
        }
        result.openFile = words.at(1);
        result.replayLauncher = {parser.value(launch.launcher), QProcess::splitCommand(parser.value(launch.launcherArgs))};
    } else if (external) {
        const auto found = readExternal(words);
        if (!found) {
            return invalid(found.error().text);
        }
        result.external = found.value();
        result.launch.program = found.value().ranks.begin()->second.program;
        result.launch.ranks = found.value().size;
    } else if (const QString wrong = launch.read(parser, result.launch); !wrong.isEmpty()) {
        return invalid(wrong);
    }
    if (const QString wrong = readAloneOptions(parser, result.alone); !wrong.isEmpty()) {
        return invalid(wrong);
    }
    if (const QString wrong = readFromSaveOption(parser, result.alone); !wrong.isEmpty()) {
        return invalid(wrong);
    }
    if (result.alone.save != 0 && result.openFile.isEmpty()) {
        return invalid(QStringLiteral("--from-save needs a recording: stopline open run.stopline --from-save 1"));
    }
    if (const QString wrong = readChosenJobOption(parser, result); !wrong.isEmpty()) {
        return invalid(wrong);
    }
    if (result.alone.rank >= 0 && result.openFile.isEmpty()) {
        return invalid(QStringLiteral("--rank needs a recording: stopline open run.stopline --rank 3"));
    }
    if (parser.isSet(options.batch) && parser.isSet(options.sessionScript)) {
        return invalid(
            QStringLiteral("--batch runs a script without a window, and --session-script inside one. Give only one of them."));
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
    int waitSeconds = int(result.wait.count());
    if (const QString wrong = readSecondsOption(parser, options.wait.names().first(), 1, waitSeconds); !wrong.isEmpty()) {
        return invalid(wrong);
    }
    result.wait = std::chrono::seconds(waitSeconds);
    if (parser.isSet(options.historyEvents)) {
        bool ok = false;
        result.historyEvents = parser.value(options.historyEvents).toULongLong(&ok);
        if (!ok || (result.historyEvents != 0 && result.historyEvents < 1000)) {
            return invalid(QStringLiteral("--history-events needs a number of 1000 or more, or 0 for all, not `%1`.")
                               .arg(parser.value(options.historyEvents)));
        }
    }
    if (parser.isSet(options.historySize)) {
        constexpr SizeRange kLoaded{.least = kAtLeastOneMebibyte.least, .allowsZero = true,
                                    .description = u"of at least 1M, such as 512M or 4G, or 0 for all"};
        const QString wrong = readSizeOption(parser, options.historySize.names().first(), kLoaded, result.historyBytes.emplace());
        if (!wrong.isEmpty()) {
            return invalid(wrong);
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
    result.secondJobs = !parser.isSet(noSecondJobsOption());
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
    if (result.scriptFile.isEmpty()) { // a script reports a missing program itself, with exit code 1
        if (const QString wrong = mistakenSubcommandText(result.launch, parser.isSet(launch.ranks)); !wrong.isEmpty()) {
            return invalid(wrong);
        }
    }
    if (result.runAtOnce && !result.hasProgram()) {
        return invalid(QStringLiteral("--run needs a program to run: stopline --run -n 4 ./app"));
    }
    result.notes = misplacedOptionNotes(parser, command, arguments, result.launch);
    const QString wrong = readServeOptions(parser, isServe, result);
    return wrong.isEmpty() ? result : invalid(wrong);
}

} // namespace

CommandLine parseCommandLine(const QStringList& arguments) {
    const std::optional<CommandLine> subcommand = parseSubcommand(arguments);
    CommandLine line = subcommand ? *subcommand : parseDebuggerLine(arguments);
    // A launcher under --each-job leaves the notes to the Stopline that has started its command.
    if (line.mode != RunMode::EachJob && (line.hasProgram() || !line.openFile.isEmpty())) {
        line.notes += notesOnDurationVariables();
    }
    return line;
}

} // namespace stopline::app
