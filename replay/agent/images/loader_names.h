// gdb finds a process's libraries by their names in the dynamic loader's list.
#pragma once

#include "replay/agent/images/blank_process.h"

namespace stopline::agent {

/// The names in the list of a stopped process, without the program and the vDSO.
[[nodiscard]] std::vector<std::string> loadedLibraries(pid_t process);

/// Renames the libraries whose names no longer lead to their files. `paths` has one for each of the image's
/// files, and the image's memory must be in place. Throws ImageError.
void renameMovedLibraries(BlankProcess& process, const CheckpointImage& image,
                          const std::vector<std::string>& paths);

} // namespace stopline::agent
