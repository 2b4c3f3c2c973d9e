// Error messages for mistyped and misplaced words of the command line.
#pragma once

#include "app/cli/command_table.h"
#include "replay/debugger/job/launch_spec.h"

#include <QCommandLineParser>

namespace stopline::app {

/// Returns why the parser has failed. For an unknown option it names the subcommands that have it, or a
/// similar one.
[[nodiscard]] QString optionErrorText(const QCommandLineParser& parser, const Subcommand& command);
/// Use it for a command that shares its parser with others. The result is empty if all given options are its
/// own.
[[nodiscard]] QString foreignOptionText(const QCommandLineParser& parser, const Subcommand& command);

/// Returns an error if an option has taken the next option for its value. Otherwise it returns an empty
/// string.
[[nodiscard]] QString swallowedOptionText(const QCommandLineParser& parser, const Subcommand& command,
                                          const QStringList& arguments);
/// Returns an error if the unit of an option's value would be taken for the program, as in `--timeout 10
/// min`. Otherwise it returns an empty string.
[[nodiscard]] QString strayUnitText(const QCommandLineParser& parser, const Subcommand& command,
                                    const QStringList& arguments);
/// Returns a sentence for each argument of the program that is also an option of the command, unless the
/// command has got that option too.
[[nodiscard]] QStringList misplacedOptionNotes(const QCommandLineParser& parser, const Subcommand& command,
                                               const QStringList& arguments,
                                               const replay::LaunchSpec& launch);

/// Names the missing operand or the stray ones, and adds the advice. `operands` is spelt as in the help, such
/// as "GOOD BAD" or "[NAME]". The result is empty if the number of words is right.
[[nodiscard]] QString operandErrorText(const QStringList& words, QStringView operands, const QString& advice);

/// Use it for `stopline help TOPIC`.
[[nodiscard]] QString unknownTopicText(const QString& topic);

/// Returns an error if the program is a recording, or does not exist and looks like a misplaced or mistyped
/// subcommand. Otherwise it returns an empty string.
[[nodiscard]] QString mistakenSubcommandText(const replay::LaunchSpec& launch, bool ranksGiven);

} // namespace stopline::app
