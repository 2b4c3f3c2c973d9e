// Entry point: reads the command line and becomes the window or the batch runner.
#include "app/batch/script_runner.h"
#include "app/cli/command_line.h"
#include "app/cli/debug_log_option.h"
#include "app/cli/output_options.h"
#include "app/cli/program_arguments.h"
#include "app/cli/quit_on_signal.h"
#include "app/cli/session_setup.h"
#include "app/commands/check_main.h"
#include "app/commands/chosen_job.h"
#include "app/commands/demo_main.h"
#include "app/commands/diff_main.h"
#include "app/commands/doctor_main.h"
#include "app/commands/each_job_main.h"
#include "app/commands/explain_main.h"
#include "app/commands/named_run.h"
#include "app/commands/record_main.h"
#include "app/commands/recording_mains.h"
#include "app/commands/replay_main.h"
#include "app/commands/trapped_launcher.h"
#include "app/commands/verify_main.h"
#include "app/dap_diagram/painting_application.h"
#include "app/mcp/mcp_server.h"
#include "app/serve/client_mains.h"
#include "app/serve/serve_main.h"
#include "app/batch/script_files.h"
#include "app/verbs/verbs.h"
#include "app/window/window_main.h"
#include "app/window/window_script.h"
#include "gdbmi/base/process/host_limits.h"
#include "replay/debugger/job/launch/run_consent.h"
#include "replay/debugger/session/api/partial_load_api.h"
#include "replay/model/timeline/background.h"
#include "app/prompt/prompt.h"
#include "replay/analyses/assembly/session.h"
#include "replay/debugger/session/api/uses.h"

#include <QCoreApplication>

#include <csignal>
#include <cstdio>
#include <unistd.h>

namespace {

using namespace stopline;

/// The window's verbs are known without a window too, for the help and for the error that names the remedy.
app::Registry allCommands() {
#if STOPLINE_GUI
    return app::commandsWithWindow();
#else
    return app::standardCommands();
#endif
}

int runBatch(const app::CommandLine& line) {
    QString error;
    const bool prompt = line.prompt || (line.scriptFile == u"-" && !line.json && ::isatty(STDIN_FILENO) != 0);
    const auto text = prompt ? QString() : app::readScript(line.scriptFile, error);
    app::TextSink sink;
    if (!text) {
        sink.write(stderr, QStringLiteral("stopline: ") + error);
        return app::kScriptWrong;
    }
    if (const QString wrong = sink.openTranscript(line.transcript); !wrong.isEmpty()) {
        sink.write(stderr, QStringLiteral("stopline: ") + wrong);
        return app::kScriptWrong;
    }
    replay::Session owner;
    const replay::UsesAll session(owner.api());
    session.job().setLaunch(line.launch);
    app::applySessionOptions(session, line);
    session.recording().partialLoad()->allow();
    app::ScriptOptions options;
    options.json = line.json;
    options.verbose = line.verbose;
    options.wait = line.wait;
    options.out = [&sink](const QString& one) { sink.write(stdout, one); };
    options.err = [&sink](const QString& one) { sink.write(stderr, one); };
    app::quitOnSignals(session);
    if (prompt) {
        return app::runPrompt(session, allCommands(), line, sink);
    }
    app::ScriptRunner runner(session, allCommands(), options);
    if (!line.openFile.isEmpty() && !runner.openRecording(line.openFile)) {
        return app::kScriptFailed;
    }
    if (line.external && !runner.openExternal(*line.external)) {
        return app::kScriptFailed;
    }
    return runner.run(*text);
}

/// Qt 6.5 and later switch to UTF-8 with a warning of four lines. Batch jobs often have the C locale.
void hideLocaleWarning() {
    static QtMessageHandler next = nullptr;
    next = qInstallMessageHandler([](QtMsgType type, const QMessageLogContext& context, const QString& text) {
        if (!text.startsWith(u"Detected locale ")) {
            next(type, context, text);
        }
    });
}

int runDap(char** argv) {
#if STOPLINE_DIAGRAM
    const auto [application, diagram] = app::dap::startPaintingApplication(argv[0]);
#else
    int one = 1;
    const QCoreApplication application(one, argv);
    const Error diagram =
        stopline::failure(QStringLiteral("This build of Stopline cannot draw the diagram. Build it with -DSTOPLINE_DIAGRAM=ON."));
#endif
    QCoreApplication::setApplicationName(QStringLiteral("stopline"));
    replay::Session owner;
    const replay::UsesAll session(owner.api());
    app::quitOnSignals(session);
    return app::dap::runServer(session, app::standardCommands(), diagram);
}

int runServe(const app::CommandLine& line, char** argv) {
    const Result<app::ServeRole> role = app::splitOffServer(line);
    if (!role) {
        return app::reportNoRun(role.error());
    }
    int one = 1;
    const QCoreApplication application(one, argv);
    QCoreApplication::setApplicationName(QStringLiteral("stopline"));
    if (!role.value().claim) {
        return app::awaitServer(role.value().address, line);
    }
    replay::Session owner;
    return app::serveRun(replay::UsesAll(owner.api()), allCommands(), line, role.value().claim);
}

int runWithoutWindow(const app::CommandLine& line, const QStringList& arguments, char** argv) {
    // Qt's own options (-style, -platform …) are nobody's business here: the program gets one argument.
    int one = 1;
    QCoreApplication application(one, argv);
    QCoreApplication::setApplicationName(QStringLiteral("stopline"));
    if (line.eachJob) {
        return app::runEachJob(line, arguments);
    }
    switch (line.mode) {
    case app::RunMode::EachJob:
        return app::runTrappedLauncher(line.launch.command);
    case app::RunMode::Record:
        return app::runWithOwnName(line, app::runRecord);
    case app::RunMode::Replay:
        return app::runWithOwnName(line, app::runReplay);
    case app::RunMode::Verify:
        return app::runVerify(line);
    case app::RunMode::Info:
        return app::runInfo(line);
    case app::RunMode::Diff:
        return app::runDiff(line);
    case app::RunMode::Export:
        return app::runExport(line);
    case app::RunMode::Doctor:
    case app::RunMode::SelfTest:
        return app::runDoctor(line, STOPLINE_GUI != 0);
    case app::RunMode::Check:
        if (line.check.searchesHistory() && !line.check.list) {
            replay::Session owner;
            return app::runMemoryCheck(replay::UsesAll(owner.api()), line);
        }
        return app::runWithOwnName(line, app::runCheck);
    case app::RunMode::Explain: {
        replay::Session owner;
        return app::runExplain(replay::UsesAll(owner.api()), line);
    }
    case app::RunMode::Do:
        return app::runDo(line);
    case app::RunMode::Join:
        return app::joinRun(allCommands(), line);
    case app::RunMode::Runs:
        return app::listRuns(line);
    case app::RunMode::Mcp:
        return app::runMcpServer();
    case app::RunMode::Demo:
    case app::RunMode::BuildDemo:
        return app::runDemo(line, STOPLINE_GUI != 0);
    default:
        return runBatch(line);
    }
}

} // namespace

int main(int argc, char* argv[]) {
    if (stopline::process::freeTasks(1) == 0 && !stopline::replay::canStartThread()) {
        std::fputs("stopline: cannot start a thread. End other programs, or raise `ulimit -u` or the cgroup's pids.max.\n", stderr);
        return 1;
    }
    std::signal(SIGPIPE, SIG_IGN); // a reader of our output that goes away must not end the session
    std::signal(SIGXFSZ, SIG_IGN); // at `ulimit -f` our write fails, and we say so
    hideLocaleWarning();
    const Result<QStringList> given = app::readArguments(argc, argv);
    if (!given) {
        app::say(given.error().text);
        return app::kScriptWrong;
    }
    const QStringList& arguments = given.value();
    app::CommandLine line = app::parseCommandLine(arguments);
    if (const QString wrong = app::whyNoOutputs(line); !wrong.isEmpty()) {
        app::say(wrong);
        return app::kScriptWrong;
    }
    if (const QString wrong = app::startDebugLog(line.debugLog, arguments); !wrong.isEmpty()) {
        std::fprintf(stderr, "stopline: %s\n", qPrintable(wrong));
        return app::kScriptWrong;
    }
    for (const QString& note : line.notes) {
        app::say(note + u'.');
    }
    if (line.consents) {
        replay::RunConsent::giveInAdvance();
    }
    std::optional<app::ChosenJob> chosen;
    if (const QString wrong = line.chosenJob.isEmpty() ? QString() : chosen.emplace(arguments).find(line); !wrong.isEmpty()) {
        app::say(wrong);
        return app::kScriptWrong;
    }
    switch (line.mode) {
    case app::RunMode::Print:
        std::fputs(line.text.toUtf8().constData(), stdout);
        return 0;
    case app::RunMode::ScriptHelp:
        std::fputs(app::scriptHelp(allCommands()).toUtf8().constData(), stdout);
        return 0;
    case app::RunMode::Invalid:
        std::fprintf(stderr, "stopline: %s\n", qPrintable(line.text));
        return app::kScriptWrong;
    case app::RunMode::Batch:
    case app::RunMode::Explain:
    case app::RunMode::Check:
    case app::RunMode::Replay:
    case app::RunMode::Verify:
    case app::RunMode::Doctor:
    case app::RunMode::SelfTest:
    case app::RunMode::Record:
    case app::RunMode::Info:
    case app::RunMode::Diff:
    case app::RunMode::Export:
    case app::RunMode::EachJob:
    case app::RunMode::Do:
    case app::RunMode::Join:
    case app::RunMode::Runs:
    case app::RunMode::Mcp:
    case app::RunMode::Demo:
    case app::RunMode::BuildDemo:
        return runWithoutWindow(line, arguments, argv);
    case app::RunMode::Serve:
        return runServe(line, argv);
    case app::RunMode::Dap:
        return runDap(argv);
    case app::RunMode::Window:
#if STOPLINE_GUI
        return app::runWindow(argv[0], line);
#else
        std::fputs("stopline: this build has no window. Use --cli, --batch or a subcommand (see `stopline help`), or build with -DSTOPLINE_GUI=ON.\n", stderr);
        return app::kScriptWrong;
#endif
    }
    return app::kScriptWrong;
}
