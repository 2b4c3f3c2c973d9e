#pragma once

#include <QString>

#include <chrono>
#include <optional>

namespace stopline::replay {

enum class RewindMode {
    Auto,       ///< A rewind uses checkpoints where possible, and otherwise re-executes.
    Checkpoint, ///< A rewind fails rather than restart the job.
    Rerun,      ///< There is no data log, and there are no checkpoints.
};

[[nodiscard]] inline std::optional<RewindMode> rewindModeOf(const QString& name) {
    if (name == u"auto") {
        return RewindMode::Auto;
    }
    if (name == u"checkpoint") {
        return RewindMode::Checkpoint;
    }
    return name == u"rerun" ? std::optional(RewindMode::Rerun) : std::nullopt;
}

/// The user's settings for rewinds. They take effect when a job starts.
struct RewindSettings {
    RewindMode mode = rewindModeOf(qEnvironmentVariable("STOPLINE_REWIND")).value_or(RewindMode::Auto);
    bool domino = false;
    std::chrono::milliseconds interval{100}; ///< This is the shortest time between periodic checkpoints.
    quint64 everyEvents = 0; ///< If it is set, checkpoints are this many events apart instead.
    quint64 memoryBytes = 0; ///< `memoryBytes` and `logBytes` count per host. With 0, the default applies.
    quint64 logBytes = 0;
    QString logDirectory;
    QString debugBuild; ///< The path is absolute. It can be set at any time.
};

} // namespace stopline::replay
