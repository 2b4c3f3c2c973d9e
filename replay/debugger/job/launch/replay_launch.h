// The command that runs a job again.
#pragma once

#include "replay/debugger/job/launch_spec.h"

namespace stopline::replay {

struct RecordingFile;

/// --launcher and --launcher-args for a recording.
struct LauncherChoice {
    QString launcher; ///< It replaces the recorded launcher and its options, unless it is empty.
    QStringList arguments;
};

[[nodiscard]] QStringList recordedCommand(const RecordingFile& file);
/// The environment variables that the options of the recording's launcher set.
[[nodiscard]] QVector<std::pair<QString, QString>> recordedVariables(const RecordingFile& file);
/// The recording's command, with an explicit number of ranks. Nothing is run to find it.
[[nodiscard]] LaunchSpec recordedLaunch(const RecordingFile& file, const LauncherChoice& choice);
/// The launcher writes past the file store, so a replay must not tell it to write files.
[[nodiscard]] LaunchSpec withoutLauncherOutput(LaunchSpec spec);
/// The names of those files, as wildcard patterns.
[[nodiscard]] QStringList launcherOutputFiles(const LaunchSpec& spec);
/// The command and directory in one line for the user.
[[nodiscard]] QString shellLineOf(const LaunchSpec& spec);
/// Escapes the characters by which text from a file could hide a part of itself.
[[nodiscard]] QString printable(const QString& text);

} // namespace stopline::replay
