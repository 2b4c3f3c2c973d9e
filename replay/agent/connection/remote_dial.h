// Connects an agent to the debugger, directly or through the relay of its host.
#pragma once

#include "replay/agent/connection/agent_connection.h"

#include <memory>
#include <string>

namespace stopline::agent {

/// The debugger drops a connection that has not authenticated after 5 s, and one with a wrong secret at once.
inline constexpr std::int64_t kDroppedAsSlowNs = 4'000'000'000;

struct DebuggerAddress {
    std::string addresses; ///< the value of kConnectVariable
    std::string secret;
    int ranks = 0; ///< the agents of a larger job try for longer
};

struct DebuggerRoute {
    std::unique_ptr<Connection> connection; ///< null after a failure
    /// Nanoseconds to add to this host's CLOCK_MONOTONIC to get the debugger's; empty if unknown.
    std::optional<std::int64_t> clockOffsetNs = {};
    bool relayed = false;
};

/// Of several addresses, the first whose owner knows the secret is used. Returns null and the reason for each
/// address on failure. `since` is the time of the first attempt.
[[nodiscard]] std::unique_ptr<Connection> dialDebugger(const DebuggerAddress& debugger, std::int64_t since,
                                                       std::string& error);

struct Redialled {
    std::unique_ptr<Connection> connection; ///< holds the recorder's answer; null after a failure
    bool refused = false;                   ///< the hosts answer, but the recorder does not listen there
};

/// Tries each address once, sends `hello`, and waits for the answer. It may run in any thread.
[[nodiscard]] Redialled redialRecorder(const DebuggerAddress& recorder, const messages::Hello& hello);

/// In a job of several hosts, the agents of `host` share a relay, which the first of them starts. An agent
/// that finds no usable relay, or has an empty `host`, connects directly.
[[nodiscard]] DebuggerRoute reachDebugger(const DebuggerAddress& debugger, const std::string& host,
                                          std::string& error);

} // namespace stopline::agent
