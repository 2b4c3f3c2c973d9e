// The user's bookmarks, and where the ranks stood when a run was saved.
#pragma once

#include "replay/job/rank_process.h"

#include <optional>

namespace stopline::replay {

struct UserBookmark {
    QString name;
    QString note;
    RankId shown{0};
    QString where;               ///< of the shown rank: "solver.c:12"
    std::vector<Target> targets; ///< by rank
};

struct SavedPlaces {
    std::vector<Target> present;         ///< of the live processes, by rank; empty if that is not known
    std::vector<UserBookmark> bookmarks; ///< a recording opens at the last one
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
