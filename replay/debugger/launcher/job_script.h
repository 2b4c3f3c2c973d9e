// Recognises a command that starts MPI jobs itself, and so must not run once for each rank.
#pragma once

#include <QStringList>

#include <optional>

namespace stopline::agent {

struct LauncherCall {
    int line = 0;
    QString launcher; ///< The name is as the script has it.
};

/// The first command of a shell script that is a launcher. Nothing if the script also asks for its rank,
/// since it may then start itself.
[[nodiscard]] std::optional<LauncherCall> findLauncherCall(const QString& script);

/// "./job.sh calls mpirun in line 3". Empty unless the command is such a script or a test driver.
[[nodiscard]] QString howItStartsJobs(const QStringList& command, const QString& directory);

} // namespace stopline::agent
