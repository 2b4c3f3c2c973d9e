// The parts of a recording that hold the user's data: standard input, the values of environment variables,
// random bytes, original files and data logs.
#pragma once

#include "gdbmi/base/tasks/result.h"

#include <QStringList>

namespace stopline::replay {

struct LaunchSpec;
struct RecordingFile;

/// One line for each such part. A recording that has any is created for its owner alone.
[[nodiscard]] QStringList privateContents(const RecordingFile& file);
/// The recorded command without the values of environment variables.
[[nodiscard]] QStringList publicCommand(const RecordingFile& file);
[[nodiscard]] QStringList publicCommandOf(const LaunchSpec& launch);
/// Copies a recording without those parts. The result is as in recording_files.h.
[[nodiscard]] Result<QString> writeStrippedCopy(const QString& from, const QString& to);

} // namespace stopline::replay
