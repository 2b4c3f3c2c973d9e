// Ranks that wait for each other, so that none of them can go on.
#pragma once

#include "replay/model/timeline/timeline.h"
#include "replay/model/timeline/waits/wait_clause.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace stopline::replay {

/// One of these ranks has to do something.
struct WaitClause {
    std::vector<std::int32_t> ranks;
    WaitDoubts doubts;
};

/// A circle of ranks, each inside a call that cannot return before the next one has done something; the last
/// one waits for the first. A rank may wait for itself.
struct WaitCircle {
    struct Wait {
        CallRef call;
        RankId waitsFor;
        /// In order. More than one: any of them could help it, and none of them can, as it receives from any source, or waits for
        /// one of several requests.
        std::vector<RankId> choices;
        WaitDoubts doubts;
    };
    std::vector<Wait> waits;
};

/// "rank 0 waits in MPI_Send (x.c:12) for rank 1, which waits in MPI_Recv (x.c:14) for rank 0: a deadlock".
/// `where` names the line of a call; empty: it is not known.
[[nodiscard]] std::string circleText(const Timeline& timeline, const WaitCircle& circle,
                                     const std::function<std::string(CallRef)>& where);

} // namespace stopline::replay
