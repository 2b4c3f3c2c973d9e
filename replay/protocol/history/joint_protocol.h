// What an extraction exchanges with the groups of a joint replay. All is encoded as in wire.h.
#pragma once

#include "replay/protocol/history/history_protocol.h"

namespace stopline::history {

/// `stopline-agent --replay-group FOLDER` reads a JointPlan from the folder, and leaves a GroupResult there.
/// All hosts see that folder. It also gets the images of each saved rank, under the rank's number.
inline constexpr const char* kReplayGroupOption = "--replay-group";
inline constexpr const char* kJointPlanFile = "plan";
/// Followed by the group's number.
inline constexpr const char* kGroupResultFile = "result-";
/// The first group prints this word with the replayed calls in thousandths, once the saved ranks run.
inline constexpr const char* kProgressWord = "stopline-progress";

/// The fields of a ReplayPlan for a saved rank.
struct SavedRankPlan {
    std::int32_t rank = 0;
    std::vector<std::string> keys = {};
    bool hasFinalState = false;
    LogMark end = {};

    auto fields() { return std::tie(rank, keys, hasFinalState, end); }
};

struct JointPlan {
    ReplayPlan common =
        {}; ///< the fields that all ranks share. Without a log directory, each host has its own
    std::vector<std::uint32_t> hostOfRank = {};
    std::vector<std::string> programs = {}; ///< by rank; empty if no file has changed
    std::vector<SavedRankPlan> saved = {};
    std::uint64_t imageBytes = 0; ///< of an average rank
    std::string agent = {};       ///< its path
    std::string mpiLibrary = {};  ///< If it is empty, no launcher is used, and one group has all ranks.

    auto fields() { return std::tie(common, hostOfRank, programs, saved, imageBytes, agent, mpiLibrary); }
};

struct GroupResult {
    std::string error = {}; ///< why the group has not started its ranks; a sentence without its full stop
    std::int32_t firstRank = 0;
    std::vector<ReplayResult> ranks = {};
    /// A saved rank that has waited for a message when no rank could go on, or -1.
    std::int32_t starvedRank = -1;
    StoredChannel awaited = {};

    auto fields() { return std::tie(error, firstRank, ranks, starvedRank, awaited); }
};

/// Divides the ranks evenly, in their order.
struct RankGroups {
    std::int32_t ranks = 0;
    std::int32_t groups = 1;

    /// Also takes the number after the last group.
    [[nodiscard]] std::int32_t firstOf(std::int32_t group) const {
        return std::int32_t((std::int64_t{group} * ranks + groups - 1) / groups);
    }
    [[nodiscard]] std::int32_t groupOf(std::int32_t rank) const {
        return std::int32_t(std::int64_t{rank} * groups / ranks);
    }
};

/// The least memory for a replay. A saved rank keeps a checkpoint beside its process.
[[nodiscard]] constexpr std::uint64_t replayBytes(std::uint64_t imageBytes, std::size_t replayed,
                                                  std::size_t saved) {
    return imageBytes * (replayed + saved);
}

} // namespace stopline::history
