// Removes the shared-memory files and the session directory of MPI. That is the launcher's work, but a killed
// launcher leaves them behind.
#pragma once

#include <string>
#include <sys/types.h>
#include <vector>

namespace stopline::agent {

/// The shared-memory files of MPI that the process has mapped.
[[nodiscard]] std::vector<std::string> mappedSharedFiles(pid_t pid);
/// Removes these files, and this rank's other shared-memory files. The rank must have been ended.
void removeSegments(const std::vector<std::string>& sharedFiles);
/// Also removes the launcher's session directory. The launcher must have been killed. With `last`, the
/// directory of all jobs goes too. No other job may be starting then, because its launcher would miss that
/// directory.
void removeLauncherFiles(const std::vector<std::string>& sharedFiles, bool last);
/// Forks a process that removes those files if the launcher ends within 3 s. A launcher that has not been
/// killed has removed them itself by then.
void removeLauncherFilesLater(pid_t launcher, bool last);

} // namespace stopline::agent
