// The names of gdb's commands, as far as they differ from the verbs.
#pragma once

#include <QString>

namespace stopline::app {

/// The full name if gdb takes `word` as an abbreviation, such as "finish" for "fin". Otherwise `word`.
[[nodiscard]] QString expandGdbAbbreviation(const QString& word);
/// The line starts with an abbreviation or with a bare `x`, which are also common names of variables.
[[nodiscard]] bool startsWithGdbShorthand(const QString& line);
/// Advice for a command of gdb that has no verb. Empty for other words.
[[nodiscard]] QString adviceForGdbCommand(const QString& word);
/// For a line that a verb has refused, but that gdb's command of the same name takes. Empty for other lines.
[[nodiscard]] QString adviceForRefusedLine(const QString& line);

} // namespace stopline::app
