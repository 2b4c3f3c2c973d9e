// Compares the place at which a rewind has left a rank with its target.
#pragma once

#include "replay/debugger/job/rank_process.h"

namespace stopline::replay {

/// For Stop::depth. gdb shows or hides the frames of inlined calls at one address, depending on how it
/// came there, so those do not count.
[[nodiscard]] int depthOf(const QVector<mi::Frame>& frames);

struct ArrivalMismatch {
    QString text;            ///< It completes "rank N ...", and is empty if the place is right.
    bool onlyThread = false; ///< Another thread stands there.
};
/// `view` and `found` describe a stopped process.
[[nodiscard]] ArrivalMismatch checkArrival(const Target& target, const RankView& view,
                                           const seek::Stop& found);

} // namespace stopline::replay
