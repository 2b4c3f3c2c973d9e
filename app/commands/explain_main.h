#pragma once

#include "app/cli/command_line.h"

namespace stopline::app {

/// Runs `stopline explain`. Returns the exit code.
int runExplain(replay::UsesAll session, const CommandLine& line);

} // namespace stopline::app
