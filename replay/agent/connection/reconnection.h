#pragma once

#include "replay/agent/connection/remote_dial.h"

#include <chrono>
#include <poll.h>

namespace stopline::agent {

/// Restores the connection of a recording agent. The agent's Session owns it. The connection must outlive it.
/// See resources/docs/internals/outages.md.
class Reconnection {
  public:
    enum class State : std::uint8_t {
        Connected,
        Interrupted, ///< the rank still waits for the recorder, at a failure and at its end
        Unreachable, ///< it waits no longer, but the attempts go on
        Dismissed,   ///< the recorder takes no more frames of this agent
        Killed,      ///< the recorder was on this host, and has ended
    };

    /// `hello` has been sent on `recorder`. `patience` is the longest time in the state Interrupted.
    Reconnection(Connection& recorder, DebuggerAddress address, messages::Hello hello,
                 std::chrono::seconds patience);

    /// Never blocks.
    State update();
    /// The descriptor becomes ready when update() has news.
    [[nodiscard]] pollfd wait() const;

  private:
    struct Attempt;

    void startAttempt();
    void finishAttempt();

    Connection& m_recorder;
    DebuggerAddress m_address;
    messages::Hello m_hello;
    std::chrono::seconds m_patience;
    State m_state = State::Connected;
    std::shared_ptr<Attempt> m_attempt; ///< shared with its thread
    std::int64_t m_lostAt = 0;
    std::int64_t m_nextAttempt = 0;
    std::int64_t m_pauseNs = 0;
};

} // namespace stopline::agent
