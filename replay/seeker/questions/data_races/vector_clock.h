#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <vector>

namespace stopline::races {

using Address = std::uint64_t;
/// One counter serves all chains, so a time also identifies a stretch of one strand.
using Time = std::uint32_t;
/// A sequence of strands in which each one has ended before the next one begins.
using Chain = std::uint16_t;

/// For each chain, the latest time that is known to have happened before.
class VectorClock {
  public:
    [[nodiscard]] Time at(Chain chain) const { return chain < m_times.size() ? m_times[chain] : 0; }
    void set(Chain chain, Time time) {
        m_times.resize(std::max<std::size_t>(m_times.size(), chain + 1U));
        m_times[chain] = time;
    }
    void join(const VectorClock& other) {
        m_times.resize(std::max(m_times.size(), other.m_times.size()));
        std::transform(other.m_times.begin(), other.m_times.end(), m_times.begin(), m_times.begin(),
                       [](Time a, Time b) { return std::max(a, b); });
    }

  private:
    std::vector<Time> m_times;
};
using SharedClock = std::shared_ptr<VectorClock>;

} // namespace stopline::races
