// From what the user asked for to the launcher's command line with the agent before every program.
#pragma once

#include "replay/debugger/launcher/launcher_check.h"
#include "replay/debugger/link/listen_address.h"
#include "replay/debugger/job/job.h"

#include <QString>
#include <QStringList>

#include <utility>

namespace stopline::replay {

struct LaunchPlan {
    QString program;
    QStringList arguments;
    QString error; ///< empty: can be started
    QString remedy;
    bool otherHosts = false; ///< agents may come from elsewhere
    agent::ListenAddress listen;
};

struct LaunchCheck {
    Result<agent::LauncherCommand> command;
    QVector<agent::Obstacle> obstacles;
};

/// The command as the user would type it.
[[nodiscard]] QStringList launchWords(const LaunchSpec& spec);
/// The launcher's command line, and the problems that can be found without starting the job.
[[nodiscard]] LaunchCheck checkLaunch(const LaunchSpec& spec, const Installation& installation);
[[nodiscard]] LaunchPlan planLaunch(const LaunchSpec& spec, const Installation& installation);
/// The part of an agent's configuration that is the same for all ranks of a job, with or without gdb.
[[nodiscard]] agent::RankConfig rankConfigOf(const LaunchSpec& spec, const Installation& installation);
/// Later launchers start in a session of their own, where a hangup of the terminal does not reach them.
void detachLaunchersFromTerminal();

/// Sets a launcher's environment, directory and input as asked for, with what its agents need to find `server`. It is told
/// to end when this process is killed, so that it removes its own files.
void prepareLauncher(QProcess& launcher, const LaunchSpec& spec, const agent::AgentServer& server);

/// What a launcher that ended before all ranks had started has to say, and what to do about it.
[[nodiscard]] std::pair<QString, QString> explainLauncherFailure(const QString& errors, int exitCode);

/// Open MPI removes its session directory itself, unless it is ended at a bad moment. Once the launcher is dead nobody
/// needs it.
void removeLauncherDirectory(qint64 launcherPid);
/// Removes the directory that all those are in, if it is empty. Only for use when this process starts no further job: a
/// launcher that is just starting would miss it.
void removeLaunchersParent();

} // namespace stopline::replay
