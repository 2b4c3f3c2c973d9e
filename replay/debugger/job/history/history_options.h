#pragma once

#include <QStringList>

#include <chrono>
#include <optional>
#include <vector>

namespace stopline::replay {

/// The options of `record --history`.
struct HistoryOptions {
    quint64 budgetBytes = 0; ///< This is the space on the disk. With 0, no history is kept.
    /// This is the time between two sets. With 0, it follows from the pauses.
    std::chrono::milliseconds period{0};
    std::chrono::milliseconds longestPause = std::chrono::minutes(10);
};

/// The part of a history that `stopline replay` makes a flight recording of.
struct ExtractionOptions {
    /// The part ends at this time since the job's start. Without one, it ends with the job.
    std::optional<std::chrono::milliseconds> at;
    std::optional<std::uint32_t> step; ///< The part ends with this time step, and has no `at`.
    QString stepLoop;                  ///< These arguments of the verb `time-steps` choose its loop.
    /// Unless it is 0, the part ends with the true images of this set and has no `at`.
    std::uint32_t set = 0;
    bool takesInterval = false; ///< The part begins with the set before that one, whatever `last` says.
    /// With 0, the part has only the images of the set before `at`.
    std::chrono::milliseconds last = std::chrono::seconds(60);
    bool savesAll = false;
    std::vector<int> ranks; ///< If it is empty, the ranks that the recording has saved are taken.
    QString logDirectory;
    QStringList launcher; ///< It includes the arguments. If it is empty, all ranks run on this host.
};

} // namespace stopline::replay
