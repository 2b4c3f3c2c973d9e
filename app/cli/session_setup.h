#pragma once

#include "app/cli/command_line.h"

namespace stopline::app {

/// Passes the options of a command line to a session, except what to launch.
void applySessionOptions(replay::Uses<replay::JobApi, replay::ComparisonApi> session,
                         const CommandLine& line);

} // namespace stopline::app
