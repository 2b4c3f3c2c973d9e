// The agents of a job's lone ranks. One of them runs in the place of the launcher.
#pragma once

#include "replay/debugger/job/job.h"

namespace stopline::replay {

/// `launcher` runs the agent of the first rank. This starts the others. They end with their connections or
/// with `job`.
void startFurtherAgents(Job& job, QProcess& launcher, const LoneRanks& ranks,
                        const Installation& installation, const agent::AgentServer& server);

/// Ends the agents of other ranks than these. When their memory is free, it starts the missing agents.
void exchangeAgents(Job& job, QProcess& launcher, const std::shared_ptr<const LoneRanks>& ranks,
                    const Installation& installation, const agent::AgentServer& server);

/// Its end is not that of the job, because exchangeAgents() has ended it.
[[nodiscard]] bool isDismissedAgent(const QProcess& agent);

} // namespace stopline::replay
