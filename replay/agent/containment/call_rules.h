#pragma once

#include "replay/agent/containment/job_processes.h"
#include "replay/agent/containment/socket_rules.h"

namespace stopline::containment {

/// Decodes a call that the filter has stopped, and applies the rule for its target. It objects to every call
/// that it does not know.
[[nodiscard]] Objection checkCall(const SystemCall& call, FileRules& files, SocketRules& sockets,
                                  const JobProcesses& processes);

} // namespace stopline::containment
