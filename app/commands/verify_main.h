#pragma once

#include "app/cli/command_line.h"

namespace stopline::app {

/// Runs `stopline verify`. Returns the exit code.
int runVerify(const CommandLine& line);

} // namespace stopline::app
