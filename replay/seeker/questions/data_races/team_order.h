// The order that barriers, reductions and shared loops give inside a team.
#pragma once

#include "replay/seeker/questions/data_races/thread_state.h"

namespace stopline::races {

void enterTeamCall(const Thread& thread, KnownFunction function);
void leaveTeamCall(Strands& strands, const Thread& thread, KnownFunction function, std::uint64_t result);

} // namespace stopline::races
