// Reads the command lines of the subcommands, except `open`, `attach` and `cores`, which are forms of the debugger.
#pragma once

#include "app/cli/command_line.h"

#include <QStringList>

#include <optional>

namespace stopline::app {

/// Nothing when the first word names none of them. A program of such a name is given with a path: ./record.
[[nodiscard]] std::optional<CommandLine> parseSubcommand(const QStringList& arguments);

} // namespace stopline::app
