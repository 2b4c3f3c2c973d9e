#pragma once

#include "app/cli/command_line.h"

namespace stopline::app {

/// Runs a subcommand that writes `line.recordFile`, under a name that no concurrent run uses. Returns its
/// exit code.
int runWithOwnName(CommandLine line, int (*run)(const CommandLine&));

} // namespace stopline::app
