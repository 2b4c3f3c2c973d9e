// Compares the memory of two runs with different layouts. Computed doubles are nearly unique, so a value of
// the good run that no rank of the bad run has is wrong there, and its neighbours tell where.
#pragma once

#include "gdbmi/agent/protocol/mark.h"

#include <optional>
#include <set>

namespace stopline::explain {

using RankMemory = std::vector<seek::Cell>;

struct LostValues {
    struct Pair {
        std::size_t rank = 0;
        seek::Cell bad;
        seek::Cell good;
    };
    std::set<seek::Address> addresses; ///< in the good run
    std::optional<Pair> pair;          ///< the most credible one of them with its counterpart
};

/// With `among`, only those addresses count. Otherwise those do that lie in arrays. `tolerance` is relative.
[[nodiscard]] LostValues findLostValues(const RankMemory& good, const std::vector<RankMemory>& bad,
                                        const std::set<seek::Address>& among, double tolerance);

} // namespace stopline::explain
