#pragma once

#include "replay/protocol/input_protocol.h"
#include "replay/seeker/questions/experiment/queries.h"

namespace stopline::inputs {

// These three give up after a while.
[[nodiscard]] Source findSourceInTime(const experiment::Setup& setup, const Request& request);
[[nodiscard]] Source locateLine(const experiment::Setup& setup, const std::string& line);
[[nodiscard]] std::string readContents(const experiment::Setup& setup, const std::string& path);

[[nodiscard]] Source findSource(const experiment::Setup& setup, const Request& request);
[[nodiscard]] LastRead findLastRead(const experiment::Setup& setup);
[[nodiscard]] FailedAllocation findFailedAllocation(const experiment::Setup& setup);
[[nodiscard]] KeptBlocks findKeptBlocks(const experiment::Setup& setup);
[[nodiscard]] std::vector<Footprint> measureFootprints(const experiment::Setup& setup);

} // namespace stopline::inputs
