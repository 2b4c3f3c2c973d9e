// What `record` and `info` say about the ranks that a flight recorder has saved.
#pragma once

#include "replay/model/recording/recording_reader.h"

#include <QStringList>

namespace stopline::app {

/// Returns a section of `stopline info`. The result is empty if the file has no images.
[[nodiscard]] QStringList savedRankLines(const replay::RecordingFile& file);

/// Prints the findings and the command to go on. Writes a page too, unless `html` is empty.
void reportSavedJob(const QString& recording, const QString& html);

} // namespace stopline::app
