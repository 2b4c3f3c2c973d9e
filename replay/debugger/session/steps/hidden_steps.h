#pragma once

#include "gdbmi/base/tasks/task.h"
#include "replay/debugger/session/api/search_api.h"
#include "replay/debugger/session/steps/loop_nest.h"

namespace stopline::replay {

class Timeline;

/// The first call of each iteration of one of LoopNest::hiddenLoops(), from a scan for the line that calls
/// the inner loop's function. An iteration without calls is left out.
Task<std::vector<std::uint32_t>> scanStartsOfLoop(SearchApi& searches, const Timeline& timeline, RankId rank,
                                                  NestedLoop loop);

} // namespace stopline::replay
