#pragma once

#include <QString>

#include <cstdint>
#include <vector>

namespace stopline::replay {

/// The long history behind an open recording, which is a part of it or the job's own recording.
struct HistorySource {
    struct Rank {
        int rank = 0;
        std::uint64_t lastCall = 0; ///< that the open recording can replay
    };

    QString recording;        ///< the job's, beside which the history lies
    std::int64_t started = 0; ///< as in RecordingFile
    bool isPart = false;      ///< otherwise the open recording has only final states
    std::int64_t fromNs = 0;  ///< this and the next as in HistoryPart
    std::int64_t toNs = 0;
    std::vector<Rank> ranks = {}; ///< the saved ones, the most important first

    /// Null if the rank is not saved.
    [[nodiscard]] const Rank* find(int rank) const {
        for (const Rank& one : ranks) {
            if (one.rank == rank) {
                return &one;
            }
        }
        return nullptr;
    }
};

} // namespace stopline::replay
