// Recognises the names of gdb's commands, as far as they differ from the verbs.
#pragma once

#include <QString>

namespace stopline::app {

/// Returns the full name if gdb takes `word` as an abbreviation, such as "finish" for "fin". Otherwise
/// `word`.
[[nodiscard]] QString expandGdbAbbreviation(const QString& word);
/// Returns true if the line starts with an abbreviation or with a bare `x`, which are also common names of
/// variables.
[[nodiscard]] bool startsWithGdbShorthand(const QString& line);
/// Returns advice for a command of gdb that has no verb. The result is empty for other words.
[[nodiscard]] QString adviceForGdbCommand(const QString& word);
/// Use it for a line that a verb has refused, but that gdb's command of the same name takes. The result is
/// empty for other lines.
[[nodiscard]] QString adviceForRefusedLine(const QString& line);

} // namespace stopline::app
