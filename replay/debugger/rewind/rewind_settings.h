#pragma once

#include <QString>

#include <chrono>
#include <optional>

namespace stopline::replay {

enum class RewindMode {
    Auto,       ///< from checkpoints where possible, otherwise by re-execution
    Checkpoint, ///< a rewind fails rather than restart the job
    Rerun,      ///< no data log and no checkpoints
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

/// Takes effect when a job starts.
struct RewindSettings {
    RewindMode mode = rewindModeOf(qEnvironmentVariable("STOPLINE_REWIND")).value_or(RewindMode::Auto);
    bool domino = false;
    std::chrono::milliseconds interval{100}; ///< shortest time between periodic checkpoints
    quint64 everyEvents = 0;                 ///< checkpoints at a fixed distance in events instead
    quint64 memoryBytes = 0;                 ///< per host, as the next one; 0: the default
    quint64 logBytes = 0;
    QString logDirectory;
    QString debugBuild; ///< an absolute path; it can be named at any time
};

} // namespace stopline::replay
