// The errors of a verb whose words do not fit its usage. Each one names the fault, and then gives the usage.
#pragma once

#include "app/dispatch/script_line.h"

namespace stopline::app {

/// `name` is spelt as in the usage.
[[nodiscard]] Error missingArgument(const ScriptLine& line, QStringView name);
/// The words from index `first` on are too many.
[[nodiscard]] Error strayWords(const ScriptLine& line, qsizetype first);
[[nodiscard]] Error strayText(const ScriptLine& line, const QString& text);
/// `wanted` is a noun such as "a number from 1". If `word` is empty, the argument is missing.
[[nodiscard]] Error wrongArgument(const ScriptLine& line, QStringView name, QStringView wanted,
                                  const QString& word);
/// Use it for a fault of another kind. `fault` is a clause.
[[nodiscard]] Error wrongWords(const ScriptLine& line, const QString& fault);

/// Checks that the line has, from index `first` on, exactly the words of `form`. A word of the form in lower
/// case must be typed as it is, and any other word names an argument.
[[nodiscard]] Status requireForm(const ScriptLine& line, qsizetype first, QStringView form);

} // namespace stopline::app
