// `stopline check`: runs a job with all checks and reports its findings.
#pragma once

#include "app/cli/command_line.h"

namespace stopline::app {

/// The exit code: 0 clean, 1 errors or warnings, 2 could not run.
int runCheck(const CommandLine& line);
/// The same for `--memory` and `--threads`, in a session that has no job.
int runMemoryCheck(replay::UsesAll session, const CommandLine& line);

/// For a report: without the values of environment variables.
[[nodiscard]] QStringList publicCommandOf(const replay::LaunchSpec& launch);

} // namespace stopline::app
