#include "app/commands/doctor_main.h"

#include "app/commands/self_test.h"
#include "replay/debugger/job/launch/doctor.h"

#include <QCoreApplication>
#include <QProcess>
#include <QTemporaryDir>

#include <array>
#include <cstdio>
#include <sys/resource.h>

namespace stopline::app {
namespace {

/// Qt aborts when it cannot open the display, so the attempt needs a process of its own.
replay::Diagnosis diagnoseDisplay(bool hasWindow) {
    using namespace Qt::StringLiterals;
    using Level = replay::Diagnosis::Level;
    const QString subject = u"display"_s;
    if (!hasWindow) {
        return {Level::Skipped, subject, u"This build has no window."_s, {}};
    }
    const QString remedy =
        u"Log in with X forwarding (ssh -X). Scripts (--batch) and `record` need no display."_s;
    const QString display = qEnvironmentVariable("DISPLAY", qEnvironmentVariable("WAYLAND_DISPLAY"));
    if (display.isEmpty()) {
        return {Level::Warning, subject, u"Neither DISPLAY nor WAYLAND_DISPLAY is set."_s, remedy};
    }
    const QTemporaryDir scratch;
    QProcess window;
    window.setChildProcessModifier([] {
        const rlimit noCore{0, 0};
        ::setrlimit(RLIMIT_CORE, &noCore);
    });
    window.start(QCoreApplication::applicationFilePath(),
                 {u"--screenshot"_s, scratch.filePath(u"window.png"_s)});
    if (window.waitForFinished() && window.exitStatus() == QProcess::NormalExit && window.exitCode() == 0) {
        return {Level::Ok, subject, display, {}};
    }
    const QString cause = QString::fromLocal8Bit(window.readAllStandardError()).section(u'\n', 0, 0);
    return {Level::Warning, subject, u"The window does not open on %1. %2"_s.arg(display, cause), remedy};
}

} // namespace

int runDoctor(const CommandLine& line, bool hasWindow) {
    int problems = 0;
    const auto print = [&problems](const replay::Diagnosis& diagnosis) {
        constexpr std::array kLevels{"ok", "skipped", "warning", "problem"};
        problems += diagnosis.level == replay::Diagnosis::Level::Problem ? 1 : 0;
        std::printf("%-8s %s: %s\n", kLevels.at(static_cast<std::size_t>(diagnosis.level)),
                    qPrintable(diagnosis.subject), qPrintable(diagnosis.text));
        if (!diagnosis.remedy.isEmpty()) {
            std::printf("         Remedy: %s\n", qPrintable(diagnosis.remedy));
        }
        std::fflush(stdout);
    };
    if (line.mode == RunMode::SelfTest) {
        SelfTest(line.launch, print).run();
    } else {
        print(diagnoseDisplay(hasWindow));
        replay::diagnose(line.launch, replay::Installation::find(), print);
    }
    std::printf("%d %s found.\n", problems, problems == 1 ? "problem" : "problems");
    return problems == 0 ? 0 : 1;
}

} // namespace stopline::app
