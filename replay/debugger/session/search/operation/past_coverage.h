#pragma once

#include "replay/model/coverage/coverage.h"
#include "replay/protocol/scan_range.h"

#include <map>

namespace stopline::replay {

class CurrentRecording;
class RankTable;

/// How much of these parts of the run a replay can reach.
[[nodiscard]] Coverage coverageOfHistory(const RankTable& table, const CurrentRecording& recording,
                                         const std::map<RankId, seek::ScanRange>& ranges);
/// This overload covers the whole run of all ranks.
[[nodiscard]] Coverage coverageOfHistory(const RankTable& table, const CurrentRecording& recording);

} // namespace stopline::replay
