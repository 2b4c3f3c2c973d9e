// The text of --help.
#pragma once

#include "app/cli/command_table.h"

namespace stopline::app {

/// The help of the debugger also lists the subcommands. app/run and the bash completion read this text.
[[nodiscard]] QString helpText(const Subcommand& command);

/// Returns a text such as "-n" or "--ranks".
[[nodiscard]] QString optionSpelling(const QString& name);
/// Returns the description of the command, and what its operand JOB means.
[[nodiscard]] QStringList helpParagraphs(const Subcommand& command);
[[nodiscard]] QList<QCommandLineOption> visibleOptions(const OptionGroup& group);

} // namespace stopline::app
