#pragma once

#include "app/cli/command_line.h"

namespace stopline::app {

/// Runs `stopline diff`. Returns 0 if the runs agree, 1 if they differ, and 2 if they could not be compared.
int runDiff(const CommandLine& line);

} // namespace stopline::app
