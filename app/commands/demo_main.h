#pragma once

#include "app/cli/command_line.h"

namespace stopline::app {

/// Runs `stopline demo`. After the build, the process becomes the debugger in the demo's folder. Otherwise it
/// returns the exit code.
int runDemo(const CommandLine& line, bool hasWindow);

} // namespace stopline::app
