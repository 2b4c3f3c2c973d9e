// The options for a command that starts MPI jobs itself, such as a job script or ctest.
#pragma once

#include "app/cli/command_line.h"

namespace stopline::app {

/// Returns the option for `check` and `record`.
[[nodiscard]] QCommandLineOption eachJobOption();
/// Returns the option for the debugger.
[[nodiscard]] QCommandLineOption chosenJobOption();

/// Call these after the other options have been read. They return what is wrong, or an empty string.
[[nodiscard]] QString readEachJobOption(const QCommandLineParser& parser, CommandLine& line);
[[nodiscard]] QString readChosenJobOption(const QCommandLineParser& parser, CommandLine& line);

} // namespace stopline::app
