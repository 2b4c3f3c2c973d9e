// The options that only the debugger has: the window, the prompt and scripts.
#pragma once

#include <QCommandLineOption>
#include <QList>

namespace stopline::app {

struct DebuggerOptions {
    QCommandLineOption run{QStringLiteral("run"), QStringLiteral("Start the job at once.")};
    QCommandLineOption stopAtStart{QStringLiteral("stop-at-start"),
                                   QStringLiteral("Stop every rank before main.")};
    QCommandLineOption cli{QStringLiteral("cli"),
                           QStringLiteral("Debug at a prompt in this terminal, without a window.")};
    QCommandLineOption batch{
        QStringLiteral("batch"),
        QStringLiteral(
            "Run a script without a window; - reads standard input. `stopline help verbs` lists the verbs."),
        QStringLiteral("file")};
    QCommandLineOption json{QStringLiteral("json"),
                            QStringLiteral("With --batch, print one JSON object per verb.")};
    QCommandLineOption wait{QStringLiteral("wait"),
                            QStringLiteral("Time limit of each wait in a script (default 60)."),
                            QStringLiteral("seconds")};
    QCommandLineOption verbose{
        QStringLiteral("verbose"),
        QStringLiteral("Include pids, addresses, full paths and notes in script output.")};
    QCommandLineOption sessionScript{QStringLiteral("session-script"),
                                     QStringLiteral("Run a script in the window, then close it."),
                                     QStringLiteral("file")};
    QCommandLineOption screenshots{QStringLiteral("screenshots"),
                                   QStringLiteral("Directory for the `screenshot` verb of --session-script."),
                                   QStringLiteral("directory")};
    QCommandLineOption transcript{QStringLiteral("transcript"),
                                  QStringLiteral("Copy script output to this file."), QStringLiteral("file")};
    QCommandLineOption screenshot{QStringLiteral("screenshot"),
                                  QStringLiteral("Save a picture of the window as it opens, then quit."),
                                  QStringLiteral("file")};
    QCommandLineOption style{QStringLiteral("style"), QStringLiteral("Colours of the window."),
                             QStringLiteral("light|dark|system")};
    QCommandLineOption historyEvents{QStringLiteral("history-events"),
                                     QStringLiteral("Maximum number of events to keep, over all ranks "
                                                    "(default 500000000; 0 keeps all). The oldest are "
                                                    "dropped."),
                                     QStringLiteral("count")};
    QCommandLineOption historySize{
        QStringLiteral("history-size"),
        QStringLiteral(
            "Maximum memory for the events of all ranks (default 1G; 0 keeps all). The oldest are dropped."),
        QStringLiteral("size")};
    QCommandLineOption replayBy{
        QStringLiteral("replay-by"),
        QStringLiteral(
            "How replay reproduces wildcard matches. source (default) forces the recorded source. tag marks "
            "only the messages that raced. tag-bounded also limits how many of them MPI buffers."),
        QStringLiteral("source|tag|tag-bounded")};
    QCommandLineOption version{QStringLiteral("version"), QStringLiteral("Show the version.")};

    [[nodiscard]] QList<QCommandLineOption> ofScripts() const {
        return {cli, batch, json, wait, verbose, transcript};
    }
    [[nodiscard]] QList<QCommandLineOption> ofWindow() const {
        return {style, sessionScript, screenshots, screenshot};
    }
};

} // namespace stopline::app
