#pragma once

#include "gdbmi/debuginfo/elf_file.h"
#include "replay/agent/connection/agent_connection.h"

namespace stopline::agent {

/// The resources that the first agent of a host hands to its relay.
struct RelaySetup {
    FileDescriptor listener;
    std::unique_ptr<Connection> debugger; ///< The relay's Hello has already been sent on it.
    std::string secret;
    std::string greeting; ///< The relay sends this to each agent.
};

/// Forks the process that joins the agents at the listener to the debugger. It is nobody's rank, so it
/// outlives the caller, and ends with its last agent. The caller must have one thread only.
void startRelay(RelaySetup setup);

/// Returns true if the process at the other end of a local socket belongs to the same user.
[[nodiscard]] bool peerIsOwner(int socket);

} // namespace stopline::agent
