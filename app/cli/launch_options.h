// Options that say what is to be launched, of the window's command line and of `stopline record`.
#pragma once

#include "replay/debugger/session/api/uses.h"

#include <QCommandLineOption>
#include <QCommandLineParser>
#include <QList>
#include <QString>

namespace stopline::app {

/// As QCommandLineParser::parse(), but also accepts "-n4" for "-n 4".
[[nodiscard]] bool parseOptions(QCommandLineParser& parser, QStringList arguments);

struct LaunchOptions {
    QCommandLineOption ranks{{QStringLiteral("n"), QStringLiteral("np"), QStringLiteral("ranks")},
                             QStringLiteral("Number of ranks (default 4)."),
                             QStringLiteral("count")};
    QCommandLineOption launcher{QStringLiteral("launcher"),
                                QStringLiteral("Program that starts the ranks (default mpirun, or that of the recording)."),
                                QStringLiteral("program")};
    QCommandLineOption launcherArgs{
        QStringLiteral("launcher-args"),
        QStringLiteral("Options for the launcher, as one word: \"--bind-to none\"."),
        QStringLiteral("options")};
    QCommandLineOption directory{{QStringLiteral("working-directory"), QStringLiteral("wd")},
                                 QStringLiteral("Directory the job runs in."),
                                 QStringLiteral("directory")};
    QCommandLineOption environment{QStringLiteral("env"),
                                   QStringLiteral("Environment variable of the job; may be repeated."),
                                   QStringLiteral("NAME=VALUE")};
    QCommandLineOption listen{QStringLiteral("listen"),
                              QStringLiteral("Address, interface or host name at which ranks on other hosts reach Stopline. By "
                                             "default they try all its addresses."),
                              QStringLiteral("address[:port]")};
    QCommandLineOption input{QStringLiteral("input"),
                             QStringLiteral("File that the job reads as standard input."),
                             QStringLiteral("file")};

    QCommandLineOption keep{QStringLiteral("keep"),
                            QStringLiteral("Trace buffer size per rank, such as 256K or 2G (default up to 1G, or 16M "
                                           "with --last or --history). The oldest events are dropped when it fills."),
                            QStringLiteral("size")};

    QCommandLineOption values{QStringLiteral("values"),
                              QStringLiteral("Has no effect. The process id, which `getpid` asked for, is always "
                                             "recorded."),
                              QStringLiteral("names")};
    QCommandLineOption checkData{QStringLiteral("check-data"),
                                 QStringLiteral("Hash all sent data, and stop a replay that sends different data.")};
    QCommandLineOption checks{QStringLiteral("checks"),
                              QStringLiteral("Check arguments, datatypes and buffers in each rank, as `stopline check` does.")};
    QCommandLineOption serialThreads{QStringLiteral("serial-threads"),
                                     QStringLiteral("Run each rank's OpenMP threads one at a time, in a fixed order, so "
                                                    "that reductions and tasks repeat too.")};
    QCommandLineOption scheduleTasks{QStringLiteral("schedule-tasks"),
                                     QStringLiteral("Schedule OpenMP tasks in place of the program's runtime, so that "
                                                    "they repeat from every checkpoint. This can change the run.")};

    [[nodiscard]] QList<QCommandLineOption> ofJob() const {
        return {ranks, launcher, launcherArgs, directory, environment, input, listen};
    }
    [[nodiscard]] QList<QCommandLineOption> ofTrace() const {
        return {checks, checkData, serialThreads, scheduleTasks, values, keep};
    }

    /// Fills in what is to be launched, with the parser's positional arguments as the program or the
    /// launcher's own command line; returns what is wrong, or an empty text.
    [[nodiscard]] QString read(const QCommandLineParser& parser, replay::LaunchSpec& launch) const;
};

} // namespace stopline::app
