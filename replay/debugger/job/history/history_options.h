#pragma once

#include <QStringList>

#include <chrono>
#include <optional>
#include <vector>

namespace stopline::replay {

/// Of `record --history`.
struct HistoryOptions {
    quint64 budgetBytes = 0;             ///< on the disk; 0: no history is kept
    std::chrono::milliseconds period{0}; ///< between two sets; 0: it follows from the pauses
    std::chrono::milliseconds longestPause = std::chrono::minutes(10);
};

/// The part of a history that `stopline replay` makes a flight recording of.
struct ExtractionOptions {
    std::optional<std::chrono::milliseconds> at; ///< its end, since the job's start; nothing: that of the job
    std::uint32_t step = 0;                      ///< not 0: it ends with this time step, and has no `at`
    std::uint32_t set = 0;      ///< not 0: it ends with the true images of this set, and has no `at`
    bool takesInterval = false; ///< it begins with the set before that one, whatever `last` says
    std::chrono::milliseconds last = std::chrono::seconds(60); ///< 0: the images of the set before `at`
    bool savesAll = false;
    std::vector<int> ranks; ///< empty: those that the recording has saved
    QString logDirectory;
    QStringList launcher; ///< with its arguments; empty: all ranks run on this host
};

} // namespace stopline::replay
