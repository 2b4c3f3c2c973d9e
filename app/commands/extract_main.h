#pragma once

#include "app/cli/command_line.h"

namespace stopline::app {

/// Runs `stopline replay FILE -o PART`, which makes a flight recording of a part of a long history.
[[nodiscard]] int runExtraction(const CommandLine& line);

} // namespace stopline::app
