#pragma once

#include "replay/seeker/mechanisms/probe/probe.h"

#include <span>

namespace stopline::seek {

/// Runs the followed thread of a probe in a LoopCopy. A Walk owns it, and the probe must outlive it.
class HitLog {
  public:
    struct Run {
        std::span<const LoggedHit> hits; ///< valid until the next run
        bool hasMoved = false;           ///< then a hit of the code at its new address is still to be counted
    };

    explicit HitLog(Probe& probe) : m_probe(probe) {}

    /// False once the runs have proved too short, or the code cannot be copied.
    [[nodiscard]] bool paysOff() const;
    /// The thread passes the goal at most `goalRoom` times, and stops before `observed` code that has no
    /// sample. It is back in the program afterwards. Nothing if it cannot enter a copy where it stands.
    std::optional<Run> run(const LoggedTriggers& logged, std::uint64_t goalRoom,
                           const std::function<bool(Address)>& observed);

  private:
    bool load(const LoggedTriggers& logged, const std::function<bool(Address)>& observed);

    Probe& m_probe;
    LoggedTriggers m_logged;
    LoopCopy m_copy;
    Address m_log = 0;
    std::vector<LoggedHit> m_hits;
    /// The hits that have been logged, less the cost of the runs in stops.
    std::int64_t m_gain = 0;
};

} // namespace stopline::seek
