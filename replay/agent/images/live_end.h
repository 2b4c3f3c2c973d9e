// The end of a recorded live rank, as its agent sees it.
#pragma once

#include "replay/agent/images/stopped_rank.h"
#include "replay/protocol/host/agent_mapping.h"

#include <memory>

namespace stopline::agent {

/// Stops the rank for its final state, and decides when it has to go on. FlightService owns it.
class LiveEnd {
  public:
    LiveEnd(Mapping& mapping, trace::DataControl& control) : m_mapping(mapping), m_control(control) {}

    /// Throws ImageError. With `jobGoesOn`, the stop has a time limit.
    void stop(bool jobGoesOn);
    void release() { m_stopped.reset(); }
    /// Null while the rank runs.
    [[nodiscard]] StoppedRank* stopped() const { return m_stopped.get(); }
    /// Describes the rank, which must be stopped. Throws ImageError.
    [[nodiscard]] FinalState describe() const;
    /// Returns true if the rank waits for the recorder, and will end afterwards.
    [[nodiscard]] bool isAtEnd() const;
    [[nodiscard]] bool holdsAtNan() const;
    /// Such a rank may write a restart file on SIGTERM, and needs all the remaining time for that.
    [[nodiscard]] bool handlesTermination() const;
    /// Why the stopped rank has to go on now, to follow "because". Empty if it can wait.
    [[nodiscard]] std::string whyRelease() const;
    /// Call it now and then.
    void update();

  private:
    void reportBlockedHandler();

    Mapping& m_mapping;
    trace::DataControl& m_control;
    std::unique_ptr<StoppedRank> m_stopped;
    std::vector<pid_t> m_lateThreads;
    std::int64_t m_deadline = 0;     ///< The time limit of the stop, or zero if it has none.
    std::int64_t m_blockedSince = 0; ///< It is zero unless the handler of a crash is blocked.
};

} // namespace stopline::agent
