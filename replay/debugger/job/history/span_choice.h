// Chooses the set, the time and the ranks of the joint replay that a session needs.
#pragma once

#include "replay/debugger/job/history/past_need.h"
#include "replay/debugger/job/history/span_replay.h"

namespace stopline::replay {

struct TimeRange {
    std::int64_t fromNs = 0;
    std::int64_t toNs = INT64_MAX;
    std::uint64_t endSet = 0; ///< It is as in SpanExtent.
};

struct SpanWish {
    /// The span serves the first of these, and the others if they lie near it.
    std::vector<PastNeed> needs = {};
    std::optional<TimeRange> time = {}; ///< It takes the place of the needs.
    QVector<RankId> ranks = {};         ///< These ranks are saved in any case.
};

struct SpanLimits {
    std::uint64_t cacheBytes = 0;
    std::uint64_t memoryBytes = 0;
};

struct SpanChoice {
    SpanExtent extent = {};
    bool isWide = false;     ///< See PastNeed::Extent.
    bool startsRun = false;  ///< The history has nothing earlier.
    bool reachesEnd = false; ///< It has nothing later.
    bool fitsHost = false;
    std::uint64_t memoryBytes = 0; ///< The replay needs so much on one host.
    std::int64_t waitNs = 0;       ///< This is an estimate for this host.
};

/// It reads the logs, so keep it off the window's thread. It throws HistoryError.
[[nodiscard]] SpanChoice chooseSpan(const StoredHistory& history, const RecordingFile& file,
                                    const SpanWish& wish, const SpanLimits& limits);

/// A search goes back through so much of the run with one replay.
[[nodiscard]] std::int64_t lookBackNs(const StoredHistory& history);

} // namespace stopline::replay
