#pragma once

#include "replay/seeker/questions/data_races/vector_clock.h"

#include <deque>

namespace stopline::races {

/// A logical thread: a POSIX thread, a member of a team, or a deferrable task.
struct Strand {
    Chain chain = 0;
    Time now = 0;
    VectorClock clock;
    /// It has asked which thread runs it, so its memory may belong to that thread.
    bool isBound = false;
    /// It has allocated memory or taken a lock in this region, so it may own more than its stack.
    bool mayOwnMemory = false;
    Time lastAcquire = 0;
    /// The begin of its section, `single` or dynamic chunk, which another thread could have got. It is zero
    /// outside one.
    Time share = 0;
    bool sharesSections = false;

    /// The first chunk of a loop may fetch a buffer for the later ones, but a section does not.
    [[nodiscard]] bool isInSection() const { return share != 0 && sharesSections; }
};

/// Advances the strands, and gives them their chains. RaceDetector owns it.
class Strands {
  public:
    /// Beyond this number, a new strand takes over the chain that has been free longest. That can hide races.
    static constexpr std::size_t kMostChains = 256;

    [[nodiscard]] std::shared_ptr<Strand> begin(VectorClock known);
    void end(const Strand& strand) { m_free.emplace_back(strand.chain, strand.now); }
    void tick(Strand& strand);
    void acquire(Strand& strand, const VectorClock& from);
    /// The strand needs a tick before its next access.
    static void release(const Strand& strand, VectorClock& to) { to.join(strand.clock); }

    [[nodiscard]] Time now() const { return m_now; }
    [[nodiscard]] bool hasMergedChains() const { return m_hasMerged; }

  private:
    Time m_now = 0;
    std::size_t m_chains = 0;
    std::deque<std::pair<Chain, Time>> m_free;
    bool m_hasMerged = false;
};

} // namespace stopline::races
