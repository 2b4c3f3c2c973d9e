// Running shell commands and other scripts.
#include "app/dispatch/invocation.h"
#include "app/dispatch/script_text.h"
#include "app/verbs/state/rank_questions.h"
#include "app/verbs/verbs.h"

#include <QDir>
#include <QFile>
#include <QFileInfo>
#include <QProcess>
#include <QScopeGuard>
#include <QScopedValueRollback>

#include <csignal>
#include <unistd.h>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

Task<> shellVerb(Context& c) {
    QProcess shell;
    shell.setProcessChannelMode(QProcess::MergedChannels);
    shell.setStandardInputFile(QProcess::nullDevice());
    shell.setChildProcessModifier([] { ::setsid(); }); // so that a cancel also ends the shell's children
    const auto ending = qScopeGuard([&shell] {
        if (shell.processId() > 0) {
            ::kill(-pid_t(shell.processId()), SIGKILL);
            shell.kill();
            shell.waitForFinished(1000);
        }
    });
    c.wakeOn(&shell, &QProcess::readyRead);
    c.wakeOn(&shell, &QProcess::stateChanged);
    shell.start(u"/bin/sh"_s, {u"-c"_s, c.line.rest});
    co_await c.until([&] {
        const bool over = shell.state() == QProcess::NotRunning;
        while (shell.canReadLine() || (over && shell.bytesAvailable() > 0)) {
            c.print(QString::fromLocal8Bit(shell.readLine()).remove(u'\n'));
        }
        c.publish();
        return over;
    });
    if (shell.error() == QProcess::FailedToStart || shell.exitStatus() == QProcess::CrashExit) {
        co_return failure(u"/bin/sh: "_s + shell.errorString());
    }
    c.reply.set(u"exitCode", shell.exitCode());
    co_return shell.exitCode() == 0 ? Status(Unit{})
                                    : failure(u"the command exited with code %1"_s.arg(shell.exitCode()));
}

struct SourceDepth {
    explicit SourceDepth(const Dispatcher& /*dispatcher*/) {}
    int files = 0;
};

Task<> sourceVerb(Context& c) {
    constexpr int kMostNested = 16;
    QString name = c.line.words.first();
    if (name.startsWith(u"~/")) {
        name.replace(0, 1, QDir::homePath());
    }
    QFile file(name);
    if (!QFileInfo(name).isFile() || !file.open(QIODevice::ReadOnly)) {
        co_return failure(u"%1 is not a file that can be read"_s.arg(name));
    }
    if (name.endsWith(u".py")) {
        co_await printConsole(c, u"source "_s + QFileInfo(name).absoluteFilePath(), QString());
        co_return Unit{};
    }
    int& depth = c.dispatcher.state<SourceDepth>().files;
    if (depth == kMostNested) {
        co_return failure(u"%1 files are nested; does one source itself?"_s.arg(depth));
    }
    const QScopedValueRollback nesting(depth, depth + 1);
    const Script script =
        parseScript(c.dispatcher.registry(), decodeScript(file.readAll()), c.options().window != nullptr);
    const auto place = [&name](int line) { return u"%1:%2: "_s.arg(QFileInfo(name).fileName()).arg(line); };
    if (!script.errors.isEmpty()) {
        co_return failure(place(script.errors.first().line) + script.errors.first().text);
    }
    for (const ScriptLine& line : script.lines) {
        const Reply reply = co_await performNested(c, line);
        c.reply.text << reply.text;
        c.publish();
        if (reply.exitCode) {
            c.reply.exitCode = reply.exitCode;
            break;
        }
        if (reply.error) {
            const QString text = place(line.number) + line.text + u": "_s + reply.error->text;
            if (!line.mayFail) {
                co_return Error{reply.error->code, text};
            }
            c.warn(text);
        }
    }
    co_return Unit{};
}

} // namespace

void addOutsideVerbs(Registry& registry) {
    registry.add({.usage = u"shell COMMAND",
                  .help = u"run a command once, with /bin/sh on Stopline's host and without input; waits",
                  .example = u"shell tail -3 residuals.txt",
                  .arguments = {arg::words(arg::File)},
                  .spelling = Spelling::FreeText,
                  .waits = true,
                  .handler = shellVerb});
    registry.add({.usage = u"source FILE",
                  .help = u"perform the verbs in a file; a .py file goes to the gdb of each focused rank",
                  .example = u"source breakpoints.txt",
                  .arguments = {arg::required(arg::File)},
                  .handler = sourceVerb});
}

} // namespace stopline::app
