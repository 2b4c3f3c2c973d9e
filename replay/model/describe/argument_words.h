// The arguments of a call as text: tags, peers and communicators.
#pragma once

#include "replay/model/timeline/timeline.h"

#include <QString>

namespace stopline::replay {

/// "tag 5", "any tag"
[[nodiscard]] QString tagText(std::int32_t tag);
/// As the program wrote it: "5", "MPI_ANY_TAG".
[[nodiscard]] QString tagArgumentText(std::int32_t tag);

/// World rank of a rank of a communicator (of its remote group between groups); -1 if it is none.
[[nodiscard]] std::int32_t worldRank(const Timeline& timeline, RankId rank, CommIndex comm,
                                     std::int32_t peer);
/// A peer of a call as a world rank in words: "rank 3", "any source", "nobody (MPI_PROC_NULL)".
[[nodiscard]] QString peerText(const Timeline& timeline, RankId rank, CommIndex comm, std::int32_t peer);
/// As the program wrote it: "rank 3" of the communicator, "MPI_ANY_SOURCE".
[[nodiscard]] QString peerArgumentText(std::int32_t peer);

/// "MPI_COMM_WORLD", "communicator 3", "none"
[[nodiscard]] QString commText(CommIndex comm);
/// "MPI_COMM_WORLD", "MPI_COMM_SELF", "communicator 3 (dup)"; empty for none.
[[nodiscard]] QString commText(const Timeline& timeline, RankId rank, CommIndex comm);
/// "MPI_COMM_WORLD", "window 3 of ranks 0-3"; empty for none.
[[nodiscard]] QString commMembersText(const Timeline& timeline, RankId rank, CommIndex index);

} // namespace stopline::replay
