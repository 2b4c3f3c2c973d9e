// Environment variables whose values are durations.
#pragma once

#include <QStringList>

namespace stopline::app {

/// Returns a sentence for each variable that is set, and is no duration. Its default then applies.
[[nodiscard]] QStringList notesOnDurationVariables();

} // namespace stopline::app
