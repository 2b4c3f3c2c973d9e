// The list of a history's sets. Only the recorder writes it, and it deletes only the files that it names.
#pragma once

#include "replay/protocol/history/history_folder.h"

#include <optional>
#include <vector>

namespace stopline::history {

inline constexpr std::uint64_t kHistoryVersion = 2;

struct ImageSet {
    std::uint64_t number = 0;     ///< from 1
    std::int64_t timeNs = 0;      ///< The time since the job's start. No rank has made its cut later.
    bool isComplete = false;      ///< a replay can start here. Otherwise only the set's log counts
    std::uint64_t imageBytes = 0; ///< on the disk
    std::uint64_t logBytes = 0;

    auto fields() { return std::tie(number, timeNs, isComplete, imageBytes, logBytes); }
};

/// What has to go so that a history fits its budget.
struct Sacrifice {
    std::uint64_t set = 0;
    bool withLog = false; ///< the set and all before it go. Otherwise only its images do
};

struct HistoryIndex {
    std::uint64_t hosts = 0;
    std::vector<std::uint32_t> hostOfRank = {};
    std::vector<ImageSet> sets = {}; ///< ascending
    std::int64_t activeNs = 0;       ///< the time of the latest event that the log has

    [[nodiscard]] std::uint64_t bytes() const;
    [[nodiscard]] std::vector<ImageSet> completeSets() const;
    /// The newest complete set that is not later than this time.
    [[nodiscard]] std::optional<ImageSet> setBefore(std::int64_t timeNs) const;
    /// The images between the first and the newest set thin out evenly. Then the oldest interval goes.
    /// Nothing if only one complete set is left.
    [[nodiscard]] std::optional<Sacrifice> nextSacrifice() const;

    auto fields() { return std::tie(hosts, hostOfRank, sets, activeNs); }
};

/// Beside the recording, also while that has the name of an unfinished one. `started` is that of its job.
[[nodiscard]] std::string historyPathOf(std::string recording, std::int64_t started);

// These throw HistoryError.
/// Replaces the index at once. `keyName` lets the user derive the folder's key again.
void writeIndex(const HistoryFolder& folder, const std::string& keyName, const HistoryIndex& index);
/// Nothing if there is no history at this path.
[[nodiscard]] std::optional<std::string> readKeyName(const std::string& path);
[[nodiscard]] HistoryIndex readIndex(const HistoryFolder& folder);

void removeImages(const HistoryFolder& folder, const HistoryIndex& index, std::uint64_t set);
void removeSet(const HistoryFolder& folder, const HistoryIndex& index, std::uint64_t set);
/// Removes the sets, the index and the folders. A folder that has other files stays.
void removeHistory(const HistoryFolder& folder, const HistoryIndex& index);

} // namespace stopline::history
