#include "app/commands/demo_main.h"

#include "app/batch/exit_codes.h"
#include "app/batch/script_files.h"
#include "app/demos/demo_build.h"

#include <QCoreApplication>
#include <QDir>
#include <QEventLoop>

#include <cstdio>
#include <unistd.h>
#include <vector>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

QStringList jobWordsOfDemo(const Demo& demo, const replay::LaunchSpec& launch) {
    QStringList words;
    if (!launch.launcher.isEmpty()) {
        words << u"--launcher"_s << launch.launcher;
    }
    if (!launch.launcherArguments.isEmpty()) {
        words << u"--launcher-args"_s << u"\"%1\""_s.arg(launch.launcherArguments.join(u"\" \""));
    }
    return words + QStringList{u"-n"_s, QString::number(demo.ranks)} + demo.command();
}

/// It returns only after a failure.
void becomeDebugger(const QStringList& arguments) {
    QByteArrayList words{QFile::encodeName(QCoreApplication::applicationFilePath())};
    for (const QString& word : arguments) {
        words << QFile::encodeName(word);
    }
    std::vector<char*> pointers;
    for (QByteArray& word : words) {
        pointers.push_back(word.data());
    }
    pointers.push_back(nullptr);
    std::fflush(nullptr);
    ::execv(pointers.front(), pointers.data());
}

} // namespace

int runDemo(const CommandLine& line, bool hasWindow) {
    const Demo& demo = *findDemo(line.text);
    TextSink sink;
    QEventLoop loop;
    std::optional<Result<QString>> folder;
    const DemoBuild build(demo, QDir::currentPath(), nullptr, [&](const Result<QString>& result) {
        folder = result;
        loop.quit();
    });
    loop.exec();
    if (!*folder) {
        sink.write(stderr, u"stopline: "_s + folder->error().text);
        return kScriptFailed;
    }
    const bool hasDisplay = qEnvironmentVariableIsSet("DISPLAY") ||
                            qEnvironmentVariableIsSet("WAYLAND_DISPLAY") ||
                            qEnvironmentVariableIsSet("QT_QPA_PLATFORM");
    QStringList arguments = jobWordsOfDemo(demo, line.launch);
    if (line.prompt || !hasWindow || !hasDisplay) {
        arguments.prepend(u"--cli"_s);
    }
    sink.write(stdout, u"The demo is in %1. To build and debug it again:"_s.arg(folder->value()));
    for (const QString& command :
         QStringList{u"cd "_s + QFileInfo(folder->value()).fileName()} + build.commandLines()) {
        sink.write(stdout, u"  "_s + command);
    }
    sink.write(stdout, u"  stopline "_s + arguments.join(u' '));
    if (line.mode == RunMode::BuildDemo) {
        return kScriptOk;
    }
    for (const auto& [name, value] : demoEnvironment()) {
        qputenv(qPrintable(name), value.toUtf8());
    }
    if (QDir::setCurrent(folder->value())) {
        qputenv("PWD", QFile::encodeName(folder->value()));
        becomeDebugger(arguments);
    }
    sink.write(stderr, u"stopline: the debugger cannot start: "_s + qt_error_string());
    return kScriptFailed;
}

} // namespace stopline::app
