#pragma once

#include "replay/seeker/questions/data_races/thread_state.h"

#include <unordered_map>

namespace stopline::races {

/// The order that locks, semaphores, POSIX barriers and atomic variables give. RaceDetector owns it.
class LockOrder {
  public:
    explicit LockOrder(Strands& strands) : m_strands(strands) {}

    void onCall(const Thread& thread, OpenCall& call);
    void onReturn(const Thread& thread, const OpenCall& call, std::uint64_t result);
    void acquire(Strand& strand, Address object);
    void release(const Strand& strand, Address object) { Strands::release(strand, m_clocks[object]); }
    /// Call it when only one strand is left, which knows all earlier releases.
    void forget() { m_clocks = decltype(m_clocks)(); }
    [[nodiscard]] std::uint64_t bytes() const { return m_clocks.size() * kBytesPerObject; }

  private:
    static constexpr std::uint64_t kBytesPerObject = 96; ///< an estimate
    Strands& m_strands;
    std::unordered_map<Address, VectorClock> m_clocks;
    std::unordered_map<Address, bool> m_isWriteLocked;
    std::unordered_map<Address, SharedClock> m_barriers; ///< The barriers that no thread has left yet.
};

} // namespace stopline::races
