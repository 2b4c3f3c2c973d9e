#pragma once

#include "replay/protocol/history/history_folder.h"
#include "replay/protocol/history/history_records.h"

namespace stopline::history {

/// What a set has of one rank.
struct StoredState {
    StoredSetImage stored;
    agent::CheckpointImage image;
    ReceiveState received;

    /// Throws HistoryError.
    [[nodiscard]] static StoredState read(const HistoryFolder& folder, std::uint64_t set, std::uint64_t host,
                                          std::int32_t rank);
};

} // namespace stopline::history
