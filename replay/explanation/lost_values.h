// Compares the memory of two runs with different layouts. Computed doubles are nearly unique, so a value of
// one rank that no rank of the other run has is a difference, and the values around it tell where.
#pragma once

#include "gdbmi/agent/protocol/mark.h"

#include <optional>
#include <set>

namespace stopline::explain {

using RankMemory = std::vector<seek::Cell>;

/// The same ranks at an earlier moment, at which the runs still agreed.
struct EarlierMemory {
    RankMemory own;
    std::vector<RankMemory> others;
};

/// How two cells compare in the EarlierMemory.
enum class History : std::uint8_t { Differs, Unknown, Agrees };

struct LostValues {
    struct Pair {
        seek::Cell own;
        std::size_t rank = 0; ///< of the other run
        seek::Cell other;
        History history = History::Unknown;
    };
    std::set<seek::Address> addresses; ///< in `own`
    std::optional<Pair> pair;          ///< the most credible one of them with its counterpart
    /// With EarlierMemory: a few cells that had the same value as one lost cell, which is that of `pair` if
    /// there is one. They can lie in other arrays, and in a constant region anywhere.
    std::vector<Pair> lookalikes;
};

/// `siblings` are the other ranks of the run of `own`; without them, a stale ghost cell counts as lost.
/// With `among`, only those addresses count. Otherwise those do that lie in arrays. `tolerance` is relative.
[[nodiscard]] LostValues findLostValues(const RankMemory& own, const std::vector<RankMemory>& others,
                                        const std::set<seek::Address>& among, double tolerance,
                                        const std::vector<RankMemory>& siblings = {},
                                        const EarlierMemory& earlier = {});

} // namespace stopline::explain
