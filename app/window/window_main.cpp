#include "app/window/window_main.h"

#include "app/widgets/look.h"
#include "app/window/automatic_view.h"
#include "app/window/lost_connection.h"
#include "app/window/question_dialog.h"
#include "app/window/served_window.h"
#include "app/window/main_window.h"
#include "app/cli/qt_platform.h"
#include "app/cli/quit_on_signal.h"
#include "app/cli/session_setup.h"
#include "app/batch/script_files.h"
#include "app/batch/script_runner.h"
#include "app/widgets/theme.h"
#include "app/window/window_script.h"
#include "replay/debugger/session/api/partial_load_api.h"
#include "replay/model/output/output_file.h"
#include "replay/analyses/assembly/session.h"
#include "replay/debugger/session/api/uses.h"

#include <QApplication>
#include <QFileInfo>
#include <QScreen>
#include <QSettings>
#include <QTimer>

#include <cstdio>
#include <memory>

namespace stopline::app {

namespace {

bool hasDisplay() {
    return qEnvironmentVariableIsSet("DISPLAY") || qEnvironmentVariableIsSet("WAYLAND_DISPLAY") ||
           qEnvironmentVariableIsSet("QT_QPA_PLATFORM");
}

ColourStyle rememberedStyle() {
    const QString name = QSettings().value(QString::fromLatin1(MainWindow::kStyleKey)).toString();
    return name == QLatin1StringView("dark")    ? ColourStyle::Dark
           : name == QLatin1StringView("light") ? ColourStyle::Light
                                                : ColourStyle::System;
}

/// Whatever reads settings from now on finds none, and what is written goes nowhere: below a file there can be no folder.
/// Scripts and pictures look the same on every machine, and change nothing of what people have set for themselves.
void keepFromSettings() {
    const QString nowhere = QStringLiteral("/dev/null/settings");
    for (const auto format : {QSettings::NativeFormat, QSettings::IniFormat}) {
        QSettings::setPath(format, QSettings::UserScope, nowhere);
        QSettings::setPath(format, QSettings::SystemScope, nowhere);
    }
}

QtMessageHandler usualHandler = nullptr;

/// The offscreen platform complains at every window that is resized, and where XDG_RUNTIME_DIR is not set (over ssh -X, in
/// containers) Qt takes another directory and says so; both tell a user nothing.
void quietHandler(QtMsgType type, const QMessageLogContext& context, const QString& text) {
    if (!text.contains(QLatin1StringView("propagateSizeHints")) && !text.contains(QLatin1StringView("XDG_RUNTIME_DIR not set"))) {
        usualHandler(type, context, text);
    }
}

/// Performs the script in the shown window; the exit code.
int performScript(MainWindow& window, replay::UsesAll session, const CommandLine& line) {
    QString error;
    const auto text = readScript(line.scriptFile, error);
    if (!text) {
        std::fprintf(stderr, "stopline: %s\n", qPrintable(error));
        return kScriptWrong;
    }
    TextSink sink;
    if (const QString wrong = sink.openTranscript(line.transcript); !wrong.isEmpty()) {
        std::fprintf(stderr, "stopline: %s\n", qPrintable(wrong));
        return kScriptWrong;
    }
    ScriptOptions options;
    options.verbose = line.verbose;
    options.wait = line.wait;
    options.out = [&sink](const QString& one) { sink.write(stdout, one); };
    options.err = [&sink](const QString& one) { sink.write(stderr, one); };
    WindowScript verbs(&window, line.screenshotDirectory);
    options.window = &verbs;
    options.frontEnd = window.look()->frontEnd();
    ScriptRunner runner(session, commandsWithWindow(), options);
    QObject::connect(&window, &MainWindow::closing, &runner, &ScriptRunner::abort);
    if (!line.openFile.isEmpty() && !runner.openRecording(line.openFile)) {
        return kScriptFailed;
    }
    if (line.external && !runner.openExternal(*line.external)) {
        return kScriptFailed;
    }
    settleWindow(&window);
    const int code = runner.run(*text);
    for (const QString& picture : verbs.pictures()) {
        sink.write(stdout, QStringLiteral("saved %1").arg(picture));
    }
    return code;
}

} // namespace

int runWindow(char* programName, const CommandLine& line) {
    const bool unattended = !line.scriptFile.isEmpty() || !line.screenshotFile.isEmpty();
    if (!hasDisplay() && !unattended) {
        std::fputs(
            "stopline: there is no display (neither DISPLAY nor WAYLAND_DISPLAY is set).\n"
            "Log in with X forwarding (ssh -X), or work without a window: stopline --cli …, or stopline --batch FILE …\n",
            stderr);
        return kScriptWrong;
    }
    if (unattended) {
        keepFromSettings();
    }
    usualHandler = qInstallMessageHandler(quietHandler);
    WindowPlatform platform(programName, hasDisplay());
    QApplication application(platform.count(), platform.arguments());
    QApplication::setCursorFlashTime(0); // blinking would keep a remote display busy, and make screenshots differ
    QApplication::setOrganizationName(QStringLiteral("stopline"));
    QApplication::setApplicationName(QStringLiteral("stopline"));
    QApplication::setApplicationDisplayName(QStringLiteral("Stopline"));
    QApplication::setDesktopFileName(QStringLiteral("org.stopline.Stopline"));
    applyStyle(line.styleGiven ? line.style : unattended ? ColourStyle::Light : rememberedStyle());

    replay::Session owner;
    const replay::UsesAll session(owner.api());
    applySessionOptions(session, line);
    session.recording().partialLoad()->allow();
    quitOnSignals(session);
    MainWindow window(session, unattended ? MainWindow::Memory::None : MainWindow::Memory::Keep);
    window.setAttended(!unattended);
    if (!unattended) {
        askInDialogs(session, &window);
        window.fitInto(window.screen()->availableGeometry());
    }
    if (!unattended && line.serve.name.isEmpty()) {
        new AutomaticView(&window);
    }
    if (line.hasProgram()) {
        window.setLaunch(line.launch);
    }
    const auto served = serveWindow(window, line);
    if (!served) {
        std::fprintf(stderr, "stopline: %s\n", qPrintable(served.error().text));
        return kScriptWrong;
    }
    window.show();
    if (!unattended) {
        rescueOnHangUp(session);
        surviveLossOfDisplay();
    }
    const bool offersRun = !unattended && offerRescuedRuns(window);
    if (!line.openFile.isEmpty() && line.scriptFile.isEmpty()) {
        session.job().openRecording(line.openFile);
    } else if (line.external && line.scriptFile.isEmpty()) {
        session.job().openExternal(*line.external);
    } else if (!line.hasProgram() && !unattended && !offersRun) {
        QTimer::singleShot(0, &window, &MainWindow::showLaunchDialog);
    }
    if (!line.scriptFile.isEmpty()) {
        return performScript(window, session, line);
    }
    if (!line.screenshotFile.isEmpty()) {
        while (!session.control().operation().isEmpty()) {
            QCoreApplication::processEvents(QEventLoop::WaitForMoreEvents);
        }
        settleWindow(&window);
        const Status saved = replay::writeOutput(line.screenshotFile, replay::kPictureOutput, [&](QIODevice& file) {
            return window.grab().save(&file, qPrintable(QFileInfo(line.screenshotFile).suffix()));
        });
        if (!saved) {
            std::fprintf(stderr, "stopline: %s cannot be written: %s\n", qPrintable(line.screenshotFile), qPrintable(saved.error().text));
        }
        return saved ? kScriptOk : kScriptFailed;
    }
    if (line.runAtOnce) {
        QTimer::singleShot(0, session.events(), [session] { session.control().run(); });
    }
    return QApplication::exec();
}

} // namespace stopline::app
