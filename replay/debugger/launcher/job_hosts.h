// Decides whether a job may start ranks on other hosts, and makes the launcher pass variables to them.
#pragma once

#include "replay/debugger/launcher/launcher.h"

#include <QProcessEnvironment>

namespace stopline::agent {

/// Looks at the launcher's options, its host files, and the allocation of Slurm, PBS, LSF or Grid Engine.
/// Relative file names start at `directory`. True when in doubt.
[[nodiscard]] bool usesOtherHosts(const LauncherCommand& command, const QProcessEnvironment& environment,
                                  const QString& directory);

/// Adds the options that pass the agent's variables and `names` to other hosts. Values never reach the
/// command line. Give the result to withAgent(), which extends the export lists of hydra and srun.
[[nodiscard]] LauncherCommand forwarding(LauncherCommand command, QStringList names,
                                         const QProcessEnvironment& environment);

} // namespace stopline::agent
