#include "app/cli/subcommands.h"

#include "app/cli/quantity_options.h"
#include "app/cli/command_table.h"
#include "app/cli/consent_option.h"
#include "app/cli/debug_log_option.h"
#include "app/cli/diff_options.h"
#include "app/cli/each_job_options.h"
#include "app/cli/explain_options.h"
#include "app/cli/flight_options.h"
#include "app/cli/guide_commands.h"
#include "app/cli/history_options.h"
#include "app/cli/help_text.h"
#include "app/cli/launch_options.h"
#include "app/cli/rewind_options.h"
#include "app/cli/serve_command_line.h"
#include "app/cli/usage_errors.h"
#include "tracelib/format/each_job.h"
#include "tracelib/format/mapping.h"

#include <QCommandLineParser>
#include <QFileInfo>
#include <QProcess>
#include <QRandomGenerator>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

CommandLine only(RunMode mode, const QString& text) {
    CommandLine result;
    result.mode = mode;
    result.text = text;
    return result;
}

QString readDataOption(const QCommandLineParser& parser, CommandLine& line) {
    const QString value = parser.value(u"data"_s);
    line.recordData = value == u"all";
    return line.recordData || value == u"none" ? QString()
                                               : QStringLiteral("In a recording, --data is none or all, not `%1`.").arg(value);
}

CommandLine readVerify(const QCommandLineParser& parser) {
    CommandLine result;
    result.mode = RunMode::Verify;
    result.debugLog = parser.value(debugLogOption());
    result.openFile = parser.positionalArguments().value(0);
    QString wrong = operandErrorText(parser.positionalArguments(), u"FILE", u"verify needs one recording: stopline verify run.stopline"_s);
    if (wrong.isEmpty()) {
        wrong = readAloneOptions(parser, result.alone);
    }
    return wrong.isEmpty() ? result : only(RunMode::Invalid, wrong);
}

CommandLine readReplay(const QCommandLineParser& parser) {
    const LaunchOptions launch;
    CommandLine result;
    result.mode = RunMode::Replay;
    result.debugLog = parser.value(debugLogOption());
    result.openFile = parser.positionalArguments().value(0);
    result.recordFile = parser.value(u"output"_s);
    result.replayLauncher = {parser.value(launch.launcher), QProcess::splitCommand(parser.value(launch.launcherArgs))};
    result.alone.wrapper = QProcess::splitCommand(parser.value(u"under"_s));
    for (const QString& wrong : {operandErrorText(parser.positionalArguments(), u"FILE", u"replay needs one recording."_s),
                                 readDataOption(parser, result), readAloneOptions(parser, result.alone)}) {
        if (!wrong.isEmpty()) {
            return only(RunMode::Invalid, wrong);
        }
    }
    const bool oneRank = result.alone.rank >= 0 && !result.recordData && !parser.isSet(u"output"_s);
    const bool addsData = result.alone.rank < 0 && result.recordData && !result.recordFile.isEmpty() && !parser.isSet(u"under"_s);
    const bool extracts = result.alone.rank < 0 && !result.recordData && parser.isSet(u"output"_s) && !parser.isSet(u"under"_s);
    const bool choosesPart = std::ranges::any_of(extractionOptions(), [&](const auto& option) { return parser.isSet(option); });
    if (!extracts && (choosesPart || (!oneRank && !addsData))) {
        return only(RunMode::Invalid, QStringLiteral("replay needs either --rank N or --data=all -o FILE. "
                                                     "For a part of a history, give -o FILE without those."));
    }
    if (const QString wrong = extracts ? readExtractionOptions(parser, result.extraction.emplace()) : QString(); !wrong.isEmpty()) {
        return only(RunMode::Invalid, wrong);
    }
    if (!oneRank && QFileInfo::exists(result.recordFile) && QFileInfo(result.recordFile) == QFileInfo(result.openFile)) {
        return only(RunMode::Invalid, QStringLiteral("-o must name another file than the recording."));
    }
    return result;
}

CommandLine readRecord(const QCommandLineParser& parser) {
    const LaunchOptions launch;
    CommandLine result;
    result.mode = RunMode::Record;
    result.debugLog = parser.value(debugLogOption());
    result.recordFile = parser.value(u"output"_s);
    if (const QString wrong = launch.read(parser, result.launch); !wrong.isEmpty()) {
        return only(RunMode::Invalid, wrong);
    }
    if (const QString wrong = readDataOption(parser, result); !wrong.isEmpty()) {
        return only(RunMode::Invalid, wrong);
    }
    if (const QString wrong = readFlightOptions(parser, result.flight); !wrong.isEmpty()) {
        return only(RunMode::Invalid, wrong);
    }
    if (result.flight && result.recordData && result.flight->history.budgetBytes != 0) {
        return only(RunMode::Invalid, u"--history and --data=all exclude each other."_s);
    }
    if (result.flight && result.recordData) {
        return only(RunMode::Invalid, QStringLiteral("--last keeps the recent messages, and --data=all stores all: give one of them."));
    }
    // A rank that runs alone must get the pointers that it has sent, hashed or sorted in the recorded run.
    result.fixedAddresses = parser.isSet(u"fixed-addresses"_s) || result.recordData || result.flight;
    if (parser.isSet(u"until-fail"_s)) {
        bool ok = false;
        result.untilFail = parser.value(u"until-fail"_s).toInt(&ok);
        if (!ok || result.untilFail < 1) {
            return only(RunMode::Invalid,
                        QStringLiteral("--until-fail needs a number of runs of 1 or more, not `%1`.").arg(parser.value(u"until-fail"_s)));
        }
    }
    if (parser.isSet(u"hang"_s)) {
        if (const QString wrong = readSecondsOption(parser, u"hang"_s, 1, result.hangSeconds); !wrong.isEmpty()) {
            return only(RunMode::Invalid, wrong);
        }
        if (result.untilFail == 0 && !result.flight) {
            return only(RunMode::Invalid, u"--hang needs --until-fail or --last."_s);
        }
        if (result.flight) {
            result.flight->endsHangs = true;
        }
    }
    if (const QString which = parser.value(u"order"_s); which == QLatin1StringView("racing")) {
        result.findRaces = true;
    } else if (which != QLatin1StringView("all")) {
        return only(RunMode::Invalid, QStringLiteral("--order needs `all` or `racing`, not `%1`.").arg(which));
    }
    if (parser.isSet(u"jitter"_s)) {
        bool ok = parser.value(u"jitter"_s) == QLatin1StringView("random");
        result.jitter = ok ? QRandomGenerator::global()->bounded(1, 1'000'000'000) : parser.value(u"jitter"_s).toULongLong(&ok);
        if (!ok || result.jitter == 0) {
            return only(RunMode::Invalid,
                        QStringLiteral("--jitter needs a seed above 0, or `random`, not `%1`.").arg(parser.value(u"jitter"_s)));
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

CommandLine readCheck(const QCommandLineParser& parser) {
    const LaunchOptions launch;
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

CommandLine readExplain(const QCommandLineParser& parser) {
    CommandLine result = only(RunMode::Explain, {});
    const QString wrong = ExplainOptions().read(parser, result);
    return wrong.isEmpty() ? result : only(RunMode::Invalid, wrong);
}

CommandLine readDap(const QCommandLineParser& parser) {
    const QString advice = u"dap takes no program. Name it in the editor's launch configuration."_s;
    if (const QString wrong = operandErrorText(parser.positionalArguments(), u"", advice); !wrong.isEmpty()) {
        return only(RunMode::Invalid, wrong);
    }
    CommandLine result = only(RunMode::Dap, {});
    result.debugLog = parser.value(debugLogOption());
    return result;
}

CommandLine readDoctor(const QCommandLineParser& parser) {
    const LaunchOptions launch;
    CommandLine result;
    result.mode = parser.isSet(u"self-test"_s) ? RunMode::SelfTest : RunMode::Doctor;
    const QString wrong = launch.read(parser, result.launch);
    if (result.mode == RunMode::SelfTest && result.hasProgram()) {
        return only(RunMode::Invalid, u"--self-test has its own program: stopline doctor --self-test -n 8 --launcher srun"_s);
    }
    return wrong.isEmpty() ? result : only(RunMode::Invalid, wrong);
}

CommandLine readInfo(const QCommandLineParser& parser) {
    const QString advice = u"info needs one recording: stopline info run.stopline"_s;
    if (const QString wrong = operandErrorText(parser.positionalArguments(), u"FILE", advice); !wrong.isEmpty()) {
        return only(RunMode::Invalid, wrong);
    }
    CommandLine result;
    result.mode = RunMode::Info;
    result.openFile = parser.positionalArguments().first();
    result.historyEvents = kInfoEvents;
    if (parser.isSet(u"history-events"_s)) {
        bool ok = false;
        result.historyEvents = parser.value(u"history-events"_s).toULongLong(&ok);
        if (!ok || (result.historyEvents != 0 && result.historyEvents < 1000)) {
            return only(RunMode::Invalid, QStringLiteral("--history-events needs a number of 1000 or more, or 0 for all, not `%1`.").arg(parser.value(u"history-events"_s)));
        }
    }
    return result;
}

CommandLine readDiff(const QCommandLineParser& parser) {
    const QString advice = u"diff needs two recordings: stopline diff good.stopline bad.stopline"_s;
    if (const QString wrong = operandErrorText(parser.positionalArguments(), u"GOOD BAD", advice); !wrong.isEmpty()) {
        return only(RunMode::Invalid, wrong);
    }
    CommandLine result;
    result.mode = RunMode::Diff;
    result.comparison.reference = parser.positionalArguments().first();
    result.openFile = parser.positionalArguments().last();
    result.json = parser.isSet(u"json"_s);
    const QString wrong = readDiffOptions(parser, result.comparison);
    return wrong.isEmpty() ? result : only(RunMode::Invalid, wrong);
}

CommandLine readExport(const QCommandLineParser& parser) {
    CommandLine result;
    result.mode = RunMode::Export;
    result.exportFormat = parser.value(u"format"_s);
    result.exportTo = parser.value(u"output"_s);
    if (!parser.isSet(u"format"_s)) {
        return only(RunMode::Invalid,
                    u"export needs --format chrome, otf2 or stripped: stopline export --format chrome -o run.json run.stopline"_s);
    }
    if (result.exportFormat != QLatin1StringView("chrome") && result.exportFormat != QLatin1StringView("stripped") &&
        result.exportFormat != QLatin1StringView("otf2")) {
        return only(RunMode::Invalid,
                    QStringLiteral("--format is stripped, chrome or otf2, not `%1`.").arg(result.exportFormat));
    }
    const QString advice = u"export needs one recording and -o: stopline export --format %1 -o OUT run.stopline"_s.arg(result.exportFormat);
    if (const QString wrong = operandErrorText(parser.positionalArguments(), u"FILE", advice); !wrong.isEmpty()) {
        return only(RunMode::Invalid, wrong);
    }
    if (result.exportTo.isEmpty()) {
        return only(RunMode::Invalid, u"-o is missing. "_s + advice);
    }
    result.openFile = parser.positionalArguments().first();
    for (const QString& written : {result.exportTo, QString(result.exportTo + QStringLiteral(".part"))}) {
        if (QFileInfo::exists(written) && QFileInfo(written) == QFileInfo(result.openFile)) {
            return only(RunMode::Invalid, QStringLiteral("-o must name another file than the recording."));
        }
    }
    return result;
}

/// With this hidden subcommand, the script stopline-remote reads a duration as all options do.
constexpr QStringView kSecondsSubcommand = u"duration-in-seconds";

CommandLine readSeconds(const QString& text) {
    const auto time = readDuration(text, BareNumber::IsSeconds);
    if (!time || time.value().count() == 0) {
        return only(RunMode::Invalid, u"The time needs a number of seconds above 0, or a time such as 30m, not %1."_s.arg(refusedText(text, time)));
    }
    return only(RunMode::Print, u"%1\n"_s.arg(std::chrono::ceil<std::chrono::seconds>(time.value()).count()));
}

} // namespace

std::optional<CommandLine> parseSubcommand(const QStringList& arguments) {
    static const QHash<QString, CommandLine (*)(const QCommandLineParser&)> readers{
        {u"record"_s, readRecord}, {u"replay"_s, readReplay}, {u"verify"_s, readVerify},   {u"check"_s, readCheck},
        {u"dap"_s, readDap},       {u"doctor"_s, readDoctor}, {u"explain"_s, readExplain}, {u"info"_s, readInfo},
        {u"diff"_s, readDiff},     {u"export"_s, readExport}, {u"help"_s, readHelp},       {u"do"_s, readDo},
        {u"join"_s, readJoin},     {u"runs"_s, readRuns},     {u"mcp"_s, readMcp},         {u"demo"_s, readDemo}};
    const QString name = arguments.value(0);
    if (const auto read = readers.value(name)) {
        const Subcommand& command = *findSubcommand(name);
        QCommandLineParser parser;
        parser.addOptions(command.options());
        if (command.takesJob()) { // accept -np, and leave all words from the program on to the job
            parser.setSingleDashWordOptionMode(QCommandLineParser::ParseAsLongOptions);
            parser.setOptionsAfterPositionalArgumentsMode(QCommandLineParser::ParseAsPositionalArguments);
        }
        if (!parseOptions(parser, arguments)) {
            return only(RunMode::Invalid, optionErrorText(parser, command));
        }
        for (const QString& wrong : {swallowedOptionText(parser, command, arguments),
                                     command.takesJob() ? strayUnitText(parser, command, arguments) : QString()}) {
            if (!wrong.isEmpty()) {
                return only(RunMode::Invalid, wrong);
            }
        }
        CommandLine result = parser.isSet(u"help"_s) ? only(RunMode::Print, helpText(command)) : read(parser);
        if (command.takesJob()) {
            result.notes = misplacedOptionNotes(parser, command, arguments, result.launch);
        }
        result.consents = parser.optionNames().contains(consentOption().names().first());
        return result;
    }
    if (name == QLatin1StringView(jobs::kSubcommand) && arguments.size() >= 3) {
        CommandLine result = only(RunMode::EachJob, {});
        result.launch.command = arguments.mid(1);
        return result;
    }
    if (name == kSecondsSubcommand && arguments.size() == 2) {
        return readSeconds(arguments.last());
    }
    return std::nullopt;
}

} // namespace stopline::app
