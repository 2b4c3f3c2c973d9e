// How long a link between hosts may be down. TCP carries it over a shorter outage.
#pragma once

#include <chrono>

namespace stopline::agent {

inline constexpr const char* kLinkTimeoutVariable = "STOPLINE_LINK_TIMEOUT";

/// Codes of AgentLink::fault() under `record`. After the first, the link stays open and keeps its frames
/// until the agent is back or the server closes.
inline constexpr const char* kLinkLostCode = "link-lost";
inline constexpr const char* kLinkRestoredCode = "link-restored";
/// The agent or its link has failed for good, and the rank runs on.
inline constexpr const char* kUnrecordedCode = "unrecorded";

/// The value of that variable, limited to 2 s to one day, or 75 s.
[[nodiscard]] std::chrono::seconds linkTimeout();
/// Makes the socket fail when its peer has not answered for that long, also while it is idle.
void limitOutage(int socket, std::chrono::seconds timeout);

} // namespace stopline::agent
