#pragma once

#include "replay/analyses/checks/findings/one_sided/call_details.h"
#include "replay/analyses/checks/findings/one_sided/window_access.h"

namespace stopline::replay {

/// The order that locks, atomic flags and MPI_Win_sync give to the ranks. The trace has no values, so a read
/// is taken to see every write that began before it ended. Such events must come in the order of their times.
/// RmaWalk owns it.
class PassiveEdges {
  public:
    PassiveEdges(const Evidence& evidence, const std::vector<WindowFacts>& facts, RankClocks& clocks)
        : m_evidence(evidence), m_facts(facts), m_clocks(clocks), m_ranks(facts.size()) {}

    void begin(CallRef call);
    void end(CallRef call);
    /// `fetched` is the call at whose end its result is there.
    void add(const WindowAccess& access, MaybeCall fetched);

    [[nodiscard]] HeldLock lockOf(RankId rank, std::uint64_t window, RankId target) const;
    /// Returns the strongest lock that a rank holds on its own memory, and that lock's window.
    [[nodiscard]] std::pair<HeldLock, std::uint64_t> ownLockOf(RankId rank) const;

  private:
    using Stamps = std::map<RankId, std::uint64_t>; ///< The latest event of each rank.
    using Target = std::pair<std::uint64_t, RankId>;
    struct TargetState {
        Stamps exclusiveUnlocks;
        Stamps sharedUnlocks;
        Stamps writes;
    };
    struct Flag {
        std::int64_t end = 0;
        Stamps writes;
    };
    struct RankState {
        std::map<Target, HeldLock> locks;
        std::multimap<CallIndex, WindowAccess> fetches;
        std::map<std::int64_t, Flag> flags;  ///< The atomic writes to its memory, by address.
        std::optional<std::uint64_t> polled; ///< The window of an MPI_Win_sync whose loads may go on.
    };

    [[nodiscard]] std::vector<Target> targetsOf(CallRef call) const;
    void learn(RankId rank, const Stamps& stamps);
    void learnWrites(RankId rank, std::uint64_t window);
    RankState& state(RankId rank) { return m_ranks[std::size_t(rank.value())]; }

    const Evidence& m_evidence;
    CallDetails m_details{m_evidence.timeline};
    const std::vector<WindowFacts>& m_facts;
    RankClocks& m_clocks;
    std::vector<RankState> m_ranks;
    std::map<Target, TargetState> m_targets;
    std::map<std::uint64_t, Stamps> m_sharedSyncs; ///< Stores to a shared window precede an MPI_Win_sync.
};

} // namespace stopline::replay
