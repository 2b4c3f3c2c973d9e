// The user's bookmarks, and where the ranks stood when a run was saved.
#pragma once

#include "replay/debugger/job/rank_process.h"

#include <optional>
#include <vector>

namespace stopline::replay {

struct UserBookmark {
    QString name;
    QString note;
    RankId shown{0};
    QString where;               ///< This is the place of the shown rank, such as "solver.c:12".
    std::vector<Target> targets; ///< They are indexed by rank.
};

/// Successive output of one rank.
struct OutputRun {
    int rank = 0; ///< Rank -1 is the launcher.
    std::uint64_t bytes = 0;
};

struct SavedPlaces {
    /// These are the places of the live processes, by rank. It is empty if they are not known.
    std::vector<Target> present;
    std::vector<UserBookmark> bookmarks; ///< A recording opens at the last one.
    /// These are the links of the origin chain. A note has the value and its story.
    std::vector<UserBookmark> chain = {};
    std::vector<OutputRun> outputOrder = {}; ///< It covers the latest output.
};

/// Mark::job of a decoded mark whose hops hold in the ranks that are restored from the same recording.
inline constexpr int kSavedJob = -1;

/// `job` is the one whose images are saved. The marks of other jobs lose what holds only there.
[[nodiscard]] std::string encodePlaces(const SavedPlaces& places, int job);
/// Nothing if the bytes are damaged, or are not for so many ranks. Each stop gets a new number.
[[nodiscard]] std::optional<SavedPlaces> decodePlaces(std::string_view bytes, int ranks);
/// A hop that watches the heap holds only if the checkpoint from which it was found is among the images.
[[nodiscard]] bool hopsHoldIn(const Mark& mark, const std::vector<trace::CheckpointInfo>& images);

} // namespace stopline::replay
