// `stopline replay`: runs one rank of a recording alone, or the whole job in order to add a data log.
#pragma once

#include "app/cli/command_line.h"

namespace stopline::app {

/// Needs a QCoreApplication. Returns the exit code.
int runReplay(const CommandLine& line);

} // namespace stopline::app
