#pragma once

#include "replay/analyses/checks/findings/one_sided/rank_clocks.h"
#include "replay/analyses/checks/findings/one_sided/window_facts.h"

namespace stopline::replay {

enum class HeldLock : std::uint8_t { None, Shared, Exclusive };

/// An MPI call's use of one rank's window memory: the target of a transfer, or a buffer of the rank's own
/// call.
struct WindowAccess {
    CallRef call;
    RankId owner{-1};
    std::uint64_t window = 0; ///< It is 0 for a buffer.
    const WindowFacts::Use* use = nullptr;
    std::int64_t origin = 0; ///< The owner's address to which the regions are relative.
    bool atomic = false;
    HeldLock lock = HeldLock::None;
    std::uint64_t lockedWindow = 0;
    RankEvent begin;
    /// Whoever knows one of these events knows that it is complete. An event of 0 never comes.
    RankEvent doneAtOrigin;
    RankEvent doneAtOwner;

    [[nodiscard]] trace::Region absolute(trace::Region region) const {
        region.begin += origin;
        return region;
    }
    /// A rank that has fetched the new value of a flag may go on to use the flag.
    [[nodiscard]] bool isFlag() const {
        return atomic && lock != HeldLock::None && use->writes && use->bytes == use->typeBytes;
    }
    [[nodiscard]] bool isDoneFor(const RankClocks& clocks, RankId rank) const {
        return clocks.knows(rank, doneAtOrigin) || clocks.knows(rank, doneAtOwner) ||
               (isFlag() && rank != call.rank && clocks.known(rank, call.rank) == begin.event);
    }
};

[[nodiscard]] inline bool excludeEachOther(HeldLock one, HeldLock other) {
    return std::min(one, other) != HeldLock::None && std::max(one, other) == HeldLock::Exclusive;
}

} // namespace stopline::replay
