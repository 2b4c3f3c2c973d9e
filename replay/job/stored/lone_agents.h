#pragma once

#include "replay/job/job.h"

namespace stopline::replay {

/// Starts the agents of all lone ranks but the first. They end with their connections or with `job`.
void startFurtherAgents(Job& job, const LoneRanks& ranks, const Installation& installation,
                        const agent::AgentServer& server);

} // namespace stopline::replay
