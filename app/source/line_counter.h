#pragma once

#include "replay/debugger/session/api/run_reader.h"
#include "replay/debugger/session/api/uses.h"

namespace stopline::app {

/// The counts of a file's lines, as the margin shows them.
struct LineCounts {
    replay::FileVisits visits;
    RankId rank{0}; ///< The rank whose counts are shown.
    /// It is true if they cover only a part of the run, so a line without visits may have run.
    bool isPartial = false;
    /// If the ranks have saved different times, these are the counts of the time steps that they all have.
    replay::FileVisits shared = {};
    /// Those steps in words, such as "time steps 3 to 9". It is empty if there are none.
    QString sharedSteps = {};

    /// Returns the ranks with each count, over a range that they all have.
    [[nodiscard]] std::map<quint64, QVector<int>> ranksByCount(int line) const;
    [[nodiscard]] bool ranksDiffer(int line) const;
};

/// Counts the lines of one file on the shown rank, and on the ranks that it is compared with.
struct LineCounter {
    using Access =
        replay::Uses<replay::RankApi, replay::RecordingApi, replay::SearchApi, replay::CheckpointApi>;

    Access session;
    replay::RunReader* reader;
    QString path;
    QString source;
    RankId shown;

    /// The counter must outlive the task.
    [[nodiscard]] Task<LineCounts> run() const;
};

} // namespace stopline::app
