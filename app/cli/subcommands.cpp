#include "app/cli/subcommands.h"

#include "app/cli/debug_log_option.h"
#include "app/cli/diff_options.h"
#include "app/cli/each_job_options.h"
#include "app/cli/explain_options.h"
#include "app/cli/flight_options.h"
#include "app/cli/launch_options.h"
#include "app/cli/rewind_options.h"
#include "tracelib/format/each_job.h"
#include "tracelib/format/mapping.h"

#include <QCommandLineParser>
#include <QFileInfo>
#include <QProcess>
#include <QRandomGenerator>

namespace stopline::app {

namespace {

/// About 300 MB.
constexpr quint64 kInfoEvents = 4'000'000;

CommandLine only(RunMode mode, const QString& text) {
    CommandLine result;
    result.mode = mode;
    result.text = text;
    return result;
}

/// What all of them do; nothing: go on.
std::optional<CommandLine> parse(QCommandLineParser& parser, const QString& name,
                                 const QStringList& arguments) {
    const QCommandLineOption help({QStringLiteral("h"), QStringLiteral("help")},
                                  QStringLiteral("Show this text."));
    parser.addOption(help);
    if (!parseOptions(parser, arguments)) {
        return only(RunMode::Invalid,
                    parser.errorText() +
                        QStringLiteral(" `stopline %1 --help` lists the options.").arg(name));
    }
    if (parser.isSet(help)) {
        return only(RunMode::Print, parser.helpText().replace(QStringLiteral("<executable_name>"),
                                                              QStringLiteral("stopline %1").arg(name)));
    }
    return std::nullopt;
}

/// Accepts -np, and leaves all words from the program on to the job.
void acceptJobCommand(QCommandLineParser& parser) {
    parser.setSingleDashWordOptionMode(QCommandLineParser::ParseAsLongOptions);
    parser.setOptionsAfterPositionalArgumentsMode(QCommandLineParser::ParseAsPositionalArguments);
}

QCommandLineOption dataOption() {
    return {QStringLiteral("data"), QStringLiteral("all stores the contents of all messages, so that one rank can run alone."),
            QStringLiteral("none|all"), QStringLiteral("none")};
}

QString readDataOption(const QCommandLineParser& parser, CommandLine& line) {
    const QString value = parser.value(dataOption());
    line.recordData = value == u"all";
    return line.recordData || value == u"none" ? QString()
                                               : QStringLiteral("In a recording, --data is none or all, not `%1`.").arg(value);
}

CommandLine parseVerify(const QStringList& arguments) {
    QCommandLineParser parser;
    parser.setApplicationDescription(QStringLiteral(
        "Runs each rank of a recording alone, and compares its memory at MPI_Finalize with the hashes that\n"
        "`stopline record --data=all` has stored. Exits with 1 unless all ranks are verified."));
    parser.addOptions(aloneOptions().first(2) + QList{debugLogOption()});
    QCommandLineOption sends = aloneOptions().last(); // a verification always ignores them
    sends.setFlags(QCommandLineOption::HiddenFromHelp);
    parser.addOption(sends);
    parser.addPositionalArgument(QStringLiteral("file"), QStringLiteral("File written by `stopline record --data=all`."));
    if (const auto done = parse(parser, QStringLiteral("verify"), arguments)) {
        return *done;
    }
    CommandLine result;
    result.mode = RunMode::Verify;
    result.debugLog = parser.value(debugLogOption());
    result.openFile = parser.positionalArguments().value(0);
    const QString wrong = parser.positionalArguments().size() != 1 ? QStringLiteral("verify needs one recording.")
                                                                   : readAloneOptions(parser, result.alone);
    return wrong.isEmpty() ? result : only(RunMode::Invalid, wrong);
}

CommandLine parseReplay(const QStringList& arguments) {
    const QCommandLineOption output({QStringLiteral("o"), QStringLiteral("output")},
                                    QStringLiteral("With --data=all, the new recording."), QStringLiteral("file"));
    const QCommandLineOption under(QStringLiteral("under"), QStringLiteral("With --rank, run the program under this tool."),
                                   QStringLiteral("command"));
    QCommandLineParser parser;
    parser.setApplicationDescription(QStringLiteral(
        "Runs one rank of a recording alone, or replays the whole job to add a data log.\n\n"
        "  stopline replay run.stopline --rank 3\n"
        "  stopline replay run.stopline --rank 3 --under 'valgrind -q'\n"
        "  stopline replay run.stopline --data=all -o full.stopline"));
    const LaunchOptions launch;
    parser.addOptions(aloneOptions() + QList{under, dataOption(), output, launch.launcher, launch.launcherArgs});
    parser.addPositionalArgument(QStringLiteral("file"), QStringLiteral("File written by `stopline record`."));
    parser.addOption(debugLogOption());
    if (const auto done = parse(parser, QStringLiteral("replay"), arguments)) {
        return *done;
    }
    CommandLine result;
    result.mode = RunMode::Replay;
    result.debugLog = parser.value(debugLogOption());
    result.openFile = parser.positionalArguments().value(0);
    result.recordFile = parser.value(output);
    result.replayLauncher = {parser.value(launch.launcher), QProcess::splitCommand(parser.value(launch.launcherArgs))};
    result.alone.wrapper = QProcess::splitCommand(parser.value(under));
    for (const QString& wrong : {readDataOption(parser, result), readAloneOptions(parser, result.alone)}) {
        if (!wrong.isEmpty()) {
            return only(RunMode::Invalid, wrong);
        }
    }
    const bool oneRank = result.alone.rank >= 0 && !result.recordData && !parser.isSet(output);
    const bool addsData = result.alone.rank < 0 && result.recordData && !result.recordFile.isEmpty() && !parser.isSet(under);
    if (parser.positionalArguments().size() != 1 || (!oneRank && !addsData)) {
        return only(RunMode::Invalid, QStringLiteral("replay needs one recording, and either --rank N or --data=all -o FILE."));
    }
    if (addsData && QFileInfo::exists(result.recordFile) && QFileInfo(result.recordFile) == QFileInfo(result.openFile)) {
        return only(RunMode::Invalid, QStringLiteral("-o must name another file than the recording."));
    }
    return result;
}

CommandLine parseRecord(const QStringList& arguments) {
    const LaunchOptions launch;
    const QCommandLineOption output({QStringLiteral("o"), QStringLiteral("output")},
                                    QStringLiteral("File to write (default run.stopline)."),
                                    QStringLiteral("file"), QStringLiteral("run.stopline"));
    QCommandLineParser parser;
    parser.setApplicationDescription(QStringLiteral(
        "Runs a job without gdb and records the MPI calls of all ranks in one file.\n\n"
        "  stopline record -o run.stopline mpirun -n 16 ./app args\n"
        "  stopline record --until-fail 500 --jitter random -n 4 ./app\n"
        "  stopline record --last 60s srun ./app\n"
        "  stopline record --each-job ./job.sh\n\n"
        "Input, output and exit code are the job's. Ctrl+C ends the job and writes the file."));
    acceptJobCommand(parser);
    const QCommandLineOption untilFail(QStringLiteral("until-fail"),
                                       QStringLiteral("Repeat the job up to this many times, until a rank fails or "
                                                      "hangs. Keep the recording of that run."),
                                       QStringLiteral("runs"));
    const QCommandLineOption hang(QStringLiteral("hang"),
                                  QStringLiteral("With --until-fail, treat this time without an MPI call as a hang "
                                                 "(default 60). With --last, save such a job and end it."),
                                  QStringLiteral("seconds"), QStringLiteral("60"));
    const QCommandLineOption jitter(QStringLiteral("jitter"),
                                    QStringLiteral("Delay one call in eight by 1 µs to 4 ms (half a millisecond on "
                                                   "average) to provoke rare message orders. Each further run uses the "
                                                   "next seed."),
                                    QStringLiteral("seed|random"));
    const QCommandLineOption order(
        QStringLiteral("order"),
        QStringLiteral("Wildcard matches that replay enforces: all (default), or only those found to race during the "
                       "run. racing needs all ranks on one host."),
        QStringLiteral("all|racing"), QStringLiteral("all"));
    const QCommandLineOption fixedAddresses(
        QStringLiteral("fixed-addresses"),
        QStringLiteral("Disable address randomisation, as a replay does. Use this if the program's behaviour depends on "
                       "addresses. --data=all and --last imply it."));
    parser.addOption(output);
    parser.addOptions({untilFail, hang, jitter, order, fixedAddresses, dataOption(), eachJobOption()});
    parser.addOptions(flightOptions());
    parser.addOptions(launch.all());
    parser.addPositionalArgument(QStringLiteral("program"),
                                 QStringLiteral("Program to run, or an MPI launcher."));
    parser.addPositionalArgument(QStringLiteral("args"), QStringLiteral("Its arguments."),
                                 QStringLiteral("[args…]"));
    parser.addOption(debugLogOption());
    if (const auto done = parse(parser, QStringLiteral("record"), arguments)) {
        return *done;
    }
    CommandLine result;
    result.mode = RunMode::Record;
    result.debugLog = parser.value(debugLogOption());
    result.recordFile = parser.value(output);
    if (const QString wrong = launch.read(parser, result.launch); !wrong.isEmpty()) {
        return only(RunMode::Invalid, wrong);
    }
    if (const QString wrong = readDataOption(parser, result); !wrong.isEmpty()) {
        return only(RunMode::Invalid, wrong);
    }
    if (const QString wrong = readFlightOptions(parser, result.flight); !wrong.isEmpty()) {
        return only(RunMode::Invalid, wrong);
    }
    if (result.flight && result.recordData) {
        return only(RunMode::Invalid, QStringLiteral("--last keeps the recent messages, and --data=all stores all: give one of them."));
    }
    // A rank that runs alone must get the pointers that it has sent, hashed or sorted in the recorded run.
    result.fixedAddresses = parser.isSet(fixedAddresses) || result.recordData || result.flight;
    if (parser.isSet(untilFail)) {
        bool ok = false;
        result.untilFail = parser.value(untilFail).toInt(&ok);
        if (!ok || result.untilFail < 1) {
            return only(RunMode::Invalid,
                        QStringLiteral("--until-fail needs the most runs, not `%1`.").arg(parser.value(untilFail)));
        }
    }
    if (parser.isSet(hang)) {
        bool ok = false;
        result.hangSeconds = parser.value(hang).toInt(&ok);
        if (!ok || result.hangSeconds < 1 || (result.untilFail == 0 && !result.flight)) {
            return only(RunMode::Invalid,
                        QStringLiteral("--hang needs a number of seconds, and --until-fail or --last beside it."));
        }
        if (result.flight) {
            result.flight->endsHangs = true;
        }
    }
    if (const QString which = parser.value(order); which == QLatin1StringView("racing")) {
        result.findRaces = true;
    } else if (which != QLatin1StringView("all")) {
        return only(RunMode::Invalid, QStringLiteral("--order needs `all` or `racing`, not `%1`.").arg(which));
    }
    if (parser.isSet(jitter)) {
        bool ok = parser.value(jitter) == QLatin1StringView("random");
        result.jitter = ok ? QRandomGenerator::global()->bounded(1, 1'000'000'000) : parser.value(jitter).toULongLong(&ok);
        if (!ok || result.jitter == 0) {
            return only(RunMode::Invalid,
                        QStringLiteral("--jitter needs a seed above 0, or `random`, not `%1`.").arg(parser.value(jitter)));
        }
    }
    if (const QString wrong = readEachJobOption(parser, result); !wrong.isEmpty()) {
        return only(RunMode::Invalid, wrong);
    }
    if (!result.hasProgram()) {
        return only(
            RunMode::Invalid,
            QStringLiteral("record needs a program: stopline record -o run.stopline mpirun -n 4 ./app"));
    }
    if (result.recordFile.isEmpty() || (!result.eachJob && QFileInfo(result.recordFile).isDir())) {
        return only(RunMode::Invalid,
                    QStringLiteral("-o needs the name of a file, not `%1`.").arg(result.recordFile));
    }
    return result;
}

CommandLine parseCheck(const QStringList& arguments) {
    const LaunchOptions launch;
    QCommandLineParser parser;
    parser.setApplicationDescription(QStringLiteral(
        "Runs a job and reports deadlocks, mismatches, misused buffers, leaks and harmful races.\n\n"
        "  stopline check -n 4 ./app args\n"
        "  stopline check --timeout 600 --html report.html mpirun -n 16 ./app\n"
        "  stopline check --each-job ctest -j 4\n\n"
        "The exit code is 0 for a clean run, 1 for errors or warnings, and 2 if the check could not run."));
    acceptJobCommand(parser);
    CheckOptions::declare(parser);
    parser.addOptions({eachJobOption(), debugBuildOption()});
    parser.addOptions(budgetOptions());
    parser.addOptions(launch.all());
    parser.addPositionalArgument(QStringLiteral("command"), QStringLiteral("Program or launcher, with its arguments."),
                                 QStringLiteral("command…"));
    parser.addOption(debugLogOption());
    if (const auto done = parse(parser, QStringLiteral("check"), arguments)) {
        return *done;
    }
    CommandLine result;
    result.mode = RunMode::Check;
    result.debugLog = parser.value(debugLogOption());
    result.recordFile = parser.value(QStringLiteral("output"));
    result.launch.alsoNoted = trace::kNoteChecks;
    for (const QString& wrong : {launch.read(parser, result.launch), result.check.read(parser), readBudgetOptions(parser, result.rewind),
                                 readEachJobOption(parser, result)}) {
        if (!wrong.isEmpty()) {
            return only(RunMode::Invalid, wrong);
        }
    }
    result.rewind.mode = replay::RewindMode::Checkpoint;
    if (parser.isSet(debugBuildOption()) && !result.check.memory) {
        return only(RunMode::Invalid, QStringLiteral("--debug-build needs --memory."));
    }
    if (const QString wrong = readDebugBuildOption(parser, result.rewind); !wrong.isEmpty()) {
        return only(RunMode::Invalid, wrong);
    }
    for (const QCommandLineOption& option : budgetOptions()) {
        if (parser.isSet(option) && !result.check.searchesHistory()) {
            return only(RunMode::Invalid, QStringLiteral("--%1 needs --memory. It also applies to --threads.").arg(option.names().first()));
        }
    }
    return result.hasProgram() || result.check.list
               ? result
               : only(RunMode::Invalid, QStringLiteral("check needs a program: stopline check -n 4 ./app"));
}

CommandLine parseExplain(const QStringList& arguments) {
    const ExplainOptions options;
    QCommandLineParser parser;
    acceptJobCommand(parser);
    options.declare(parser);
    if (const auto done = parse(parser, QStringLiteral("explain"), arguments)) {
        return *done;
    }
    CommandLine result = only(RunMode::Explain, {});
    const QString wrong = options.read(parser, result);
    return wrong.isEmpty() ? result : only(RunMode::Invalid, wrong);
}

CommandLine parseDap(const QStringList& arguments) {
    QCommandLineParser parser;
    parser.setApplicationDescription(
        QStringLiteral("Serves the Debug Adapter Protocol on standard input and output. An editor starts this command,\n"
                       "and its launch configuration names the program."));
    parser.addOption(debugLogOption());
    if (const auto done = parse(parser, QStringLiteral("dap"), arguments)) {
        return *done;
    }
    if (!parser.positionalArguments().isEmpty()) {
        return only(RunMode::Invalid, QStringLiteral("dap takes no program. Name it in the editor's launch configuration."));
    }
    CommandLine result = only(RunMode::Dap, {});
    result.debugLog = parser.value(debugLogOption());
    return result;
}

CommandLine parseDoctor(const QStringList& arguments) {
    const LaunchOptions launch;
    QCommandLineParser parser;
    parser.setApplicationDescription(QStringLiteral(
        "Checks gdb, the launcher, the MPI library and its module, debug information, ptrace permission, slots, shared\n"
        "memory and the display. The program is not started. The exit code is 1 if there is a problem.\n\n"
        "  stopline doctor\n"
        "  stopline doctor mpirun -n 16 ./app"));
    acceptJobCommand(parser);
    parser.addOptions(launch.all());
    parser.addPositionalArgument(QStringLiteral("command"), QStringLiteral("Program or launcher command to check."),
                                 QStringLiteral("[command…]"));
    if (const auto done = parse(parser, QStringLiteral("doctor"), arguments)) {
        return *done;
    }
    CommandLine result;
    result.mode = RunMode::Doctor;
    const QString wrong = launch.read(parser, result.launch);
    return wrong.isEmpty() ? result : only(RunMode::Invalid, wrong);
}

CommandLine parseInfo(const QStringList& arguments) {
    QCommandLineParser parser;
    parser.setApplicationDescription(QStringLiteral("Prints a summary of a recording."));
    parser.addPositionalArgument(QStringLiteral("file"),
                                 QStringLiteral("File written by `stopline record`."));
    const QCommandLineOption most(QStringLiteral("history-events"),
                                  QStringLiteral("Number of most recent events to search for unmatched messages and "
                                                 "races (default %1; 0 searches all).")
                                      .arg(kInfoEvents),
                                  QStringLiteral("number"));
    parser.addOption(most);
    if (const auto done = parse(parser, QStringLiteral("info"), arguments)) {
        return *done;
    }
    if (parser.positionalArguments().size() != 1) {
        return only(RunMode::Invalid, QStringLiteral("info needs one recording: stopline info run.stopline"));
    }
    CommandLine result;
    result.mode = RunMode::Info;
    result.openFile = parser.positionalArguments().first();
    result.historyEvents = kInfoEvents;
    if (parser.isSet(most)) {
        bool ok = false;
        result.historyEvents = parser.value(most).toULongLong(&ok);
        if (!ok || (result.historyEvents != 0 && result.historyEvents < 1000)) {
            return only(RunMode::Invalid, QStringLiteral("--history-events needs a number of 1000 or more, or 0 for all, not `%1`.").arg(parser.value(most)));
        }
    }
    return result;
}

CommandLine parseDiff(const QStringList& arguments) {
    QCommandLineParser parser;
    parser.setApplicationDescription(QStringLiteral(
        "Finds the causally first call or value in which a bad run differs from a good one.\n\n"
        "  stopline record --data=all -o good.stopline -n 4 ./old_app\n"
        "  stopline record --data=all -o bad.stopline -n 4 ./new_app\n"
        "  stopline diff --rtol 1e-9 good.stopline bad.stopline\n\n"
        "The exit code is 0 if the runs agree, 1 if they differ, and 2 if they could not be compared."));
    const QCommandLineOption json(QStringLiteral("json"), QStringLiteral("Print the result as one JSON object."));
    parser.addOptions(diffOptions() << json);
    parser.addPositionalArgument(QStringLiteral("good"), QStringLiteral("Recording of the good run, with --data=all."));
    parser.addPositionalArgument(QStringLiteral("bad"), QStringLiteral("Recording of the bad run, with --data=all."));
    if (const auto done = parse(parser, QStringLiteral("diff"), arguments)) {
        return *done;
    }
    if (parser.positionalArguments().size() != 2) {
        return only(RunMode::Invalid, QStringLiteral("diff needs two recordings: stopline diff good.stopline bad.stopline"));
    }
    CommandLine result;
    result.mode = RunMode::Diff;
    result.comparison.reference = parser.positionalArguments().first();
    result.openFile = parser.positionalArguments().last();
    result.json = parser.isSet(json);
    const QString wrong = readDiffOptions(parser, result.comparison);
    return wrong.isEmpty() ? result : only(RunMode::Invalid, wrong);
}

CommandLine parseExport(const QStringList& arguments) {
    const QCommandLineOption format(QStringLiteral("format"),
                                    QStringLiteral("chrome: JSON for ui.perfetto.dev and chrome://tracing. "
                                                   "otf2: an archive for Vampir, Scalasca and the "
                                                   "like. stripped: the recording without standard input, values of "
                                                   "environment variables, file contents and data logs."),
                                    QStringLiteral("chrome|otf2|stripped"));
    const QCommandLineOption output({QStringLiteral("o"), QStringLiteral("output")},
                                    QStringLiteral("File to write, or directory to make (otf2)."),
                                    QStringLiteral("name"));
    QCommandLineParser parser;
    parser.setApplicationDescription(QStringLiteral("Writes a recording in the format of another tool, or a copy for sharing."));
    parser.addOption(format);
    parser.addOption(output);
    parser.addPositionalArgument(QStringLiteral("file"),
                                 QStringLiteral("File written by `stopline record`."));
    if (const auto done = parse(parser, QStringLiteral("export"), arguments)) {
        return *done;
    }
    CommandLine result;
    result.mode = RunMode::Export;
    result.exportFormat = parser.value(format);
    result.exportTo = parser.value(output);
    if (result.exportFormat != QLatin1StringView("chrome") && result.exportFormat != QLatin1StringView("stripped") &&
        result.exportFormat != QLatin1StringView("otf2")) {
        return only(RunMode::Invalid,
                    QStringLiteral("--format is stripped, chrome or otf2, not `%1`.").arg(result.exportFormat));
    }
    if (parser.positionalArguments().size() != 1 || result.exportTo.isEmpty()) {
        return only(RunMode::Invalid,
                    QStringLiteral(
                        "export needs one recording and -o: stopline export --format %1 -o OUT run.stopline")
                        .arg(result.exportFormat));
    }
    result.openFile = parser.positionalArguments().first();
    for (const QString& written : {result.exportTo, QString(result.exportTo + QStringLiteral(".part"))}) {
        if (QFileInfo::exists(written) && QFileInfo(written) == QFileInfo(result.openFile)) {
            return only(RunMode::Invalid, QStringLiteral("-o must name another file than the recording."));
        }
    }
    return result;
}

} // namespace

std::optional<CommandLine> parseSubcommand(const QStringList& arguments) {
    const QString name = arguments.value(0);
    if (name == QLatin1StringView("record")) {
        return parseRecord(arguments);
    }
    if (name == QLatin1StringView("replay")) {
        return parseReplay(arguments);
    }
    if (name == QLatin1StringView("verify")) {
        return parseVerify(arguments);
    }
    if (name == QLatin1StringView("check")) {
        return parseCheck(arguments);
    }
    if (name == QLatin1StringView("explain")) {
        return parseExplain(arguments);
    }
    if (name == QLatin1StringView("dap")) {
        return parseDap(arguments);
    }
    if (name == QLatin1StringView("doctor")) {
        return parseDoctor(arguments);
    }
    if (name == QLatin1StringView("info")) {
        return parseInfo(arguments);
    }
    if (name == QLatin1StringView("diff")) {
        return parseDiff(arguments);
    }
    if (name == QLatin1StringView("export")) {
        return parseExport(arguments);
    }
    if (name == QLatin1StringView(jobs::kSubcommand) && arguments.size() >= 3) {
        CommandLine result = only(RunMode::EachJob, {});
        result.launch.command = arguments.mid(1);
        return result;
    }
    return std::nullopt;
}

} // namespace stopline::app
