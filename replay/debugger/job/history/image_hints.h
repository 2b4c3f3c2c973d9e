// What the images of the sets suggest about the time in which a search should go on. The functions read the
// history, so keep them off the window's thread. They throw HistoryError.
#pragma once

#include "replay/debugger/job/history/span_choice.h"

namespace stopline::replay {

struct ImageHint {
    TimeRange time = {};
    QVector<RankId> ranks = {};
    /// Unless it is zero, a search for a write can skip from its segment to this earlier one.
    std::uint64_t segment = 0;
    QString text = {}; ///< It says what the images show, and can be empty.
};

/// The latest interval before a segment in which the cell has got its bytes, or else the first interval.
/// Without a cell, it is the interval just before the segment.
[[nodiscard]] ImageHint findChangeOfCell(const StoredHistory& history, RankId rank,
                                         const std::optional<seek::Cell>& cell, std::uint64_t segment);
/// The interval in which the flags of the images first show a floating-point exception. Nothing if they do
/// not tell.
[[nodiscard]] std::optional<ImageHint> findFirstException(const StoredHistory& history);

} // namespace stopline::replay
