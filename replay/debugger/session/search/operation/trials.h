// Experiments: replays of one rank in which a value is changed.
#pragma once

#include "replay/debugger/session/search/operation/search_operation.h"
#include "replay/protocol/experiment_protocol.h"

namespace stopline::replay {

/// An experiment that cannot be made has lost outcomes.
Task<experiment::Trial> runTrial(const SearchOperation& search, RankId rank,
                                 const experiment::Request& request);

} // namespace stopline::replay
