#pragma once

#include "app/cli/command_line.h"

namespace stopline::app {

/// `stopline replay FILE -o PART`: makes a flight recording of a part of a long history.
[[nodiscard]] int runExtraction(const CommandLine& line);

} // namespace stopline::app
