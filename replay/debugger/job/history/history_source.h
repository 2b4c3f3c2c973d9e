#pragma once

#include <QString>
#include <QVector>

#include <cstdint>

namespace stopline::replay {

/// The long history behind an open recording, which is a part of it or the job's own recording.
struct HistorySource {
    QString recording;        ///< This is the job's recording, beside which the history lies.
    std::int64_t started = 0; ///< See RecordingFile.
    std::int64_t fromNs = 0;  ///< `fromNs` and `toNs` are as in HistoryPart.
    std::int64_t toNs = 0;
    QVector<int> ranks = {}; ///< These are the saved ranks, the most important first.

    /// False for a snapshot, and for the final states of the job's own recording.
    [[nodiscard]] bool hasTime() const { return fromNs < toNs; }
};

} // namespace stopline::replay
