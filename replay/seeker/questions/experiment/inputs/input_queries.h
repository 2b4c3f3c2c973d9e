#pragma once

#include "replay/protocol/input_protocol.h"
#include "replay/seeker/questions/experiment/queries.h"

namespace stopline::inputs {

/// Answers the requests of input_protocol.h.
[[nodiscard]] wire::Box answerRequest(const experiment::Setup& setup, const Request& request);

[[nodiscard]] Source findSource(const experiment::Setup& setup, const Request& request);
[[nodiscard]] LastRead findLastRead(const experiment::Setup& setup);
[[nodiscard]] FailedAllocation findFailedAllocation(const experiment::Setup& setup);
[[nodiscard]] KeptBlocks findKeptBlocks(const experiment::Setup& setup);
[[nodiscard]] std::vector<Footprint> measureFootprints(const experiment::Setup& setup);

} // namespace stopline::inputs
