// `stopline doctor`.
#pragma once

#include "app/cli/command_line.h"

namespace stopline::app {

/// Returns 1 if a check found a problem, else 0. `hasWindow` is false in a build without the GUI.
[[nodiscard]] int runDoctor(const CommandLine& line, bool hasWindow);

} // namespace stopline::app
