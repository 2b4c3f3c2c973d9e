// Writes the checkpoints of a joint replay as the images of a flight recording.
#pragma once

#include "replay/agent/logs/data_log_files.h"
#include "replay/protocol/history/history_protocol.h"

namespace stopline::agent {

struct ExtractedRank {
    const history::ReplayPlan& plan;
    const CheckpointImage& original; ///< from which the rank was restored
    const trace::MappingHeader& header;
    const DataLogFiles& log;
    std::span<trace::CheckpointSlot* const> checkpoints; ///< newest first
    history::LogMark end;
    bool followsFinalState = false; ///< that image comes first, and carries the libraries
};

/// Writes their data to the plan's output, and returns their descriptions. Throws ImageError and
/// HistoryError.
[[nodiscard]] std::vector<std::string> writeExtractedImages(const ExtractedRank& rank);

} // namespace stopline::agent
