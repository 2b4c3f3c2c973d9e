// The subcommands for a new user: `demo` and `help`.
#pragma once

#include "app/cli/command_line.h"
#include "app/cli/command_table.h"

class QCommandLineParser;

namespace stopline::app {

[[nodiscard]] Subcommand demoEntry();
[[nodiscard]] Subcommand helpEntry();

[[nodiscard]] CommandLine readDemo(const QCommandLineParser& parser);
[[nodiscard]] CommandLine readHelp(const QCommandLineParser& parser);

} // namespace stopline::app
