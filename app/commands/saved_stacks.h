#pragma once

#include "replay/model/recording/recording_reader.h"

#include <QStringList>

namespace stopline::app {

/// Returns the stacks that a flight recorder has stored, for `info`. Ranks with equal stacks share one.
[[nodiscard]] QStringList savedStackLines(const replay::RecordingFile& file);

} // namespace stopline::app
