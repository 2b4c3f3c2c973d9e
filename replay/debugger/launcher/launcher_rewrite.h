// Changes to a launcher's command line, for replaying a job and for sharing its recording.
#pragma once

#include "replay/debugger/launcher/launcher.h"

namespace stopline::agent {

/// Removes the options that make the launcher write files. Returns the file names, in which srun and hydra
/// expand sequences that start with %.
QStringList takeOutputFiles(LauncherCommand& command);
/// Removes the values of environment variables from the options, and from an `env` before the program.
/// Returns them as NAME=VALUE.
QStringList takeVariables(LauncherCommand& command);
/// Removes the options of srun and PALS that copy the program to the nodes. They would copy the agent
/// instead, away from the seeker and the other files that it finds beside itself.
[[nodiscard]] LauncherCommand withoutBroadcast(LauncherCommand command);
/// Adds -n if the command has one program and leaves the count to an allocation or a host file.
void supplyRankCount(LauncherCommand& command, int ranks);
/// Words that parseCommand() reads back as `command`.
[[nodiscard]] QStringList commandWords(LauncherCommand command);

} // namespace stopline::agent
