#include "app/cli/serve_command_line.h"

#include "app/cli/quantity_options.h"
#include "app/cli/usage_errors.h"

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

/// Leaves `value` as it is without the option.
QString readCountOption(const QCommandLineParser& parser, const QString& name, int least, int& value) {
    constexpr int kMost = 1'000'000;
    if (!parser.isSet(name)) {
        return {};
    }
    bool ok = false;
    value = parser.value(name).toInt(&ok);
    if (ok && value >= least && value <= kMost) {
        return {};
    }
    return u"--%1 needs a number from %2 to %3, not `%4`."_s.arg(name).arg(least).arg(kMost).arg(
        parser.value(name));
}

CommandLine clientLine(RunMode mode, const QString& text = {}) {
    CommandLine line;
    line.mode = mode;
    line.text = text;
    return line;
}

CommandLine readRunName(const QCommandLineParser& parser, RunMode mode) {
    const QString advice = u"Give at most one name. `stopline runs` lists the names."_s;
    if (const QString wrong = operandErrorText(parser.positionalArguments(), u"[NAME]", advice);
        !wrong.isEmpty()) {
        return clientLine(RunMode::Invalid, wrong);
    }
    CommandLine line = clientLine(mode);
    line.serve.name = parser.positionalArguments().value(0);
    return line;
}

} // namespace

QList<QCommandLineOption> optionsOfServe() {
    return {{u"name"_s, u"Name of the run (default: that of the program or recording)."_s, u"name"_s},
            {u"idle"_s,
             u"Quit after this time without a client and without a live job (default 3600; 0 never quits)."_s,
             u"seconds"_s},
            {u"foreground"_s, u"Return only when the run quits, as a batch job needs."_s}};
}

QList<QCommandLineOption> optionsOfDo() {
    return {
        {u"name"_s, u"The run, if there are several."_s, u"name"_s},
        {u"json"_s, u"Print one JSON object per verb, and never cut it."_s},
        {u"wait"_s,
         u"Exit with code 3 after this time, while the verbs go on (default 60; 0 waits for ever)."_s,
         u"seconds"_s},
        {u"answer"_s, u"Wait for an earlier request, and print its answer."_s, u"request"_s},
        {u"cancel"_s, u"Cancel an earlier request."_s, u"request"_s},
        {u"page"_s, u"Print this page of a long answer (default 1)."_s, u"number"_s},
        {u"all"_s, u"Print all pages."_s},
        {u"yes"_s,
         u"Agree if a verb would end the live job, overwrite files or run another person's recording."_s}};
}

QCommandLineOption servedWindowOption() {
    return {u"serve"_s, u"Let `stopline do` and `stopline mcp` reach the window's run under this name."_s,
            u"name"_s};
}

QString readServeOptions(const QCommandLineParser& parser, bool isServe, CommandLine& line) {
    if (!isServe) {
        line.serve.name = parser.value(servedWindowOption());
        const bool attended =
            line.mode == RunMode::Window && line.scriptFile.isEmpty() && line.screenshotFile.isEmpty();
        if (parser.isSet(servedWindowOption()) && (!attended || line.serve.name.isEmpty())) {
            return u"--serve needs a name, and a window without a script. Without a window, use `stopline serve`."_s;
        }
        return {};
    }
    if (!line.hasProgram() && line.openFile.isEmpty()) {
        return u"serve needs a program or a recording: stopline serve -n 4 ./app"_s;
    }
    line.mode = RunMode::Serve;
    line.serve.name = parser.value(u"name"_s);
    line.serve.foreground = parser.isSet(u"foreground"_s);
    int idle = int(line.serve.idle.count());
    QString wrong = readSecondsOption(parser, u"idle"_s, 0, idle);
    line.serve.idle = std::chrono::seconds(idle);
    return wrong;
}

CommandLine readDo(const QCommandLineParser& parser) {
    CommandLine line = clientLine(RunMode::Do);
    ServeOptions& serve = line.serve;
    int wait = int(line.wait.count());
    for (const QString& wrong :
         {readSecondsOption(parser, u"wait"_s, 0, wait), readCountOption(parser, u"page"_s, 1, serve.page),
          readCountOption(parser, u"answer"_s, 1, serve.request),
          readCountOption(parser, u"cancel"_s, 1, serve.request)}) {
        if (!wrong.isEmpty()) {
            return clientLine(RunMode::Invalid, wrong);
        }
    }
    line.wait = std::chrono::seconds(wait);
    line.json = parser.isSet(u"json"_s);
    serve.name = parser.value(u"name"_s);
    serve.verbs = parser.positionalArguments();
    serve.cancels = parser.isSet(u"cancel"_s);
    serve.yes = parser.isSet(u"yes"_s);
    if (parser.isSet(u"all"_s)) {
        serve.page = 0;
    }
    if (int(!serve.verbs.isEmpty()) + int(serve.cancels) + int(parser.isSet(u"answer"_s)) != 1) {
        return clientLine(RunMode::Invalid,
                          u"do needs either verbs, --answer or --cancel: stopline do run 'findings wait'"_s);
    }
    return line;
}

CommandLine readJoin(const QCommandLineParser& parser) {
    return readRunName(parser, RunMode::Join);
}

CommandLine readRuns(const QCommandLineParser& parser) {
    return readRunName(parser, RunMode::Runs);
}

CommandLine readMcp(const QCommandLineParser& parser) {
    const QString advice =
        u"mcp takes no program. Start the run with `stopline serve`, or with the tool `start`."_s;
    if (const QString wrong = operandErrorText(parser.positionalArguments(), u"", advice); !wrong.isEmpty()) {
        return clientLine(RunMode::Invalid, wrong);
    }
    return clientLine(RunMode::Mcp);
}

} // namespace stopline::app
