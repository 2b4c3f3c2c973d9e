// `check --deep`: replays each rank alone, and watches the memory that MPI was using.
#pragma once

#include "app/cli/command_line.h"

namespace stopline::app {

/// Returns the command line with all that the run has to record for those replays.
[[nodiscard]] CommandLine forDeepCheck(CommandLine line);
/// Adds the results to the recording, where the analysis finds them. Returns false if that did not finish.
[[nodiscard]] bool addDeepResults(const QString& path);

} // namespace stopline::app
