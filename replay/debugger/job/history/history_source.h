#pragma once

#include <QString>

#include <cstdint>

namespace stopline::replay {

/// The long history behind an open recording, which is a part of it or the job's own recording.
struct HistorySource {
    QString recording;        ///< This is the job's recording, beside which the history lies.
    std::int64_t started = 0; ///< See RecordingFile.
    std::int64_t fromNs = 0;  ///< `fromNs` and `toNs` are as in HistoryPart.
    std::int64_t toNs = 0;
    bool isPart = false; ///< Otherwise the job's own recording is open, and the times mean nothing.
};

} // namespace stopline::replay
