#include "app/cli/guide_commands.h"

#include "app/cli/help_text.h"
#include "app/cli/launch_options.h"
#include "app/cli/man_page.h"
#include "app/cli/usage_errors.h"
#include "app/demos/demo_table.h"
#include "app/dispatch/line_spelling.h"
#include "app/verbs/verbs.h"

#include <QCommandLineParser>
#include <QProcess>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

CommandLine lineWithText(RunMode mode, const QString& text) {
    CommandLine result;
    result.mode = mode;
    result.text = text;
    return result;
}

OptionGroup generalOptions(QList<QCommandLineOption> options) {
    options << QCommandLineOption({u"h"_s, u"help"_s}, u"Show this text."_s);
    return {u"General"_s, options};
}

QString demoListText() {
    constexpr qsizetype kNameColumns = 18;
    QString text;
    for (const Demo& demo : allDemos()) {
        text += demo.name.leftJustified(kNameColumns) + demo.summary + u'\n';
    }
    return text;
}

CommandLine helpOfVerb(const QString& name) {
    const Registry& registry = standardCommands();
    const Registry::Entry verb = registry.find(normalizeLine(registry, name).section(u' ', 0, 0));
    if (!verb) {
        return lineWithText(RunMode::Invalid, unknownTopicText(name));
    }
    return lineWithText(RunMode::Print, verb->reference().join(u'\n') + u'\n');
}

} // namespace

Subcommand demoEntry() {
    const LaunchOptions launch;
    return {
        .name = u"demo"_s,
        .task = u"Setup and help"_s,
        .operands = u"[NAME]"_s,
        .summary = u"build a small faulty program, and debug it"_s,
        .paragraphs = {u"Copies a demo into the new folder stopline-NAME, builds it with your MPI, and opens "
                       u"it in the debugger. The default is `rows`, with which the tutorial begins."_s,
                       u"The compilers are mpicc and mpifort, or those that MPICC and MPIFORT name. Without "
                       u"a display, the prompt opens."_s},
        .examples = {QString(), u"--list"_s, u"--cli seasons"_s, u"--build-only heat"_s},
        .groups = {{u"Starting the job"_s, {launch.launcher, launch.launcherArgs}},
                   generalOptions({{u"list"_s, u"List the demos."_s},
                                   {u"build-only"_s, u"Build the demo, and do not open it."_s},
                                   {u"cli"_s, u"Open the prompt in place of the window."_s}})}};
}

Subcommand helpEntry() {
    return {
        .name = u"help"_s,
        .task = u"Setup and help"_s,
        .operands = u"[SUBCOMMAND|VERB]"_s,
        .summary = u"explain a subcommand or a verb"_s,
        .paragraphs = {u"Shows the help of Stopline, of a subcommand, or of a verb of the prompt and of "
                       u"scripts. `stopline help verbs` lists the verbs. `stopline help verbs VERB` explains "
                       u"one that has the name of a subcommand."_s},
        .examples = {u"record"_s, u"why"_s, u"--man | man -l -"_s},
        .groups = {generalOptions({{u"man"_s, u"Print the man page in roff format."_s}})}};
}

CommandLine readDemo(const QCommandLineParser& parser) {
    const QStringList names = parser.positionalArguments();
    if (parser.isSet(u"list"_s)) {
        return lineWithText(RunMode::Print, demoListText());
    }
    const QString name = names.value(0, allDemos().front().name);
    if (const QString wrong = operandErrorText(names, u"[NAME]", u"Name one demo."_s); !wrong.isEmpty()) {
        return lineWithText(RunMode::Invalid, wrong);
    }
    if (findDemo(name) == nullptr) {
        return lineWithText(RunMode::Invalid,
                            u"`%1` is not a demo. `stopline demo --list` lists them."_s.arg(name));
    }
    const LaunchOptions launch;
    CommandLine result =
        lineWithText(parser.isSet(u"build-only"_s) ? RunMode::BuildDemo : RunMode::Demo, name);
    result.prompt = parser.isSet(u"cli"_s);
    result.launch.launcher = parser.value(launch.launcher);
    result.launch.launcherArguments = QProcess::splitCommand(parser.value(launch.launcherArgs));
    return result;
}

CommandLine readHelp(const QCommandLineParser& parser) {
    const QStringList topics = parser.positionalArguments();
    const QString topic = topics.value(0);
    if (parser.isSet(u"man"_s)) {
        return lineWithText(RunMode::Print, manPage());
    }
    if (topic == u"verbs" || topic == u"all") {
        return topics.size() > 1 ? helpOfVerb(topics.at(1)) : lineWithText(RunMode::ScriptHelp, {});
    }
    const Subcommand* command = topic.isEmpty() ? &debuggerCommand() : findSubcommand(topic);
    return command != nullptr ? lineWithText(RunMode::Print, helpText(*command)) : helpOfVerb(topic);
}

} // namespace stopline::app
