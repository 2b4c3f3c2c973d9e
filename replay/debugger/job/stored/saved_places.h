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
    QString where;               ///< of the shown rank: "solver.c:12"
    std::vector<Target> targets; ///< by rank
};

/// Successive output of one rank.
struct OutputRun {
    int rank = 0; ///< -1: the launcher
    std::uint64_t bytes = 0;
};

struct SavedPlaces {
    std::vector<Target> present;         ///< of the live processes, by rank; empty if that is not known
    std::vector<UserBookmark> bookmarks; ///< a recording opens at the last one
    std::vector<UserBookmark> chain =
        {}; ///< the links of the origin chain; a note has the value and its story
    std::vector<OutputRun> outputOrder = {}; ///< of the latest output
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
