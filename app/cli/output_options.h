// The options that name a file which is written during or after a job.
#pragma once

#include "app/cli/command_line.h"

namespace stopline::app {

/// Asks the guard about each such file, before anything is written or started. Returns a sentence about the
/// first one that cannot be written, or an empty text. A recording is checked when its name is reserved.
[[nodiscard]] QString whyNoOutputs(const CommandLine& line);

} // namespace stopline::app
