// The spellings that a script line may have besides the documented one.
#pragma once

#include "app/dispatch/registry.h"

namespace stopline::app {

/// Lower-cases the verb, expands gdb's abbreviations, turns tabs into spaces and drops a trailing comment.
/// Quoted text, and the free text of verbs such as echo, stay as they are.
[[nodiscard]] QString normalizeLine(const Registry& registry, const QString& line);
/// Returns the candidate that `word` most likely misspells, or nothing.
[[nodiscard]] QString closestWord(const QString& word, const QStringList& candidates);

} // namespace stopline::app
