// These functions describe the arguments of a call as text: tags, peers and communicators.
#pragma once

#include "replay/model/timeline/timeline.h"

#include <QString>

namespace stopline::replay {

/// Returns a text such as "tag 5" or "any tag".
[[nodiscard]] QString tagText(std::int32_t tag);
/// Returns the tag as the program wrote it, such as "5" or "MPI_ANY_TAG".
[[nodiscard]] QString tagArgumentText(std::int32_t tag);

/// Converts a rank of a communicator to a world rank. For an intercommunicator, `peer` is in the remote
/// group. Returns -1 if there is no such rank.
[[nodiscard]] std::int32_t worldRank(const Timeline& timeline, RankId rank, CommIndex comm,
                                     std::int32_t peer);
/// Returns a peer of a call as a world rank in words: "rank 3", "any source", "nobody (MPI_PROC_NULL)".
[[nodiscard]] QString peerText(const Timeline& timeline, RankId rank, CommIndex comm, std::int32_t peer);
/// Returns the peer as the program wrote it, such as "rank 3" of the communicator or "MPI_ANY_SOURCE".
[[nodiscard]] QString peerArgumentText(std::int32_t peer);

/// Returns a text such as "MPI_COMM_WORLD", "communicator 3" or "none".
[[nodiscard]] QString commText(CommIndex comm);
/// Returns a text such as "MPI_COMM_SELF" or "communicator 3 (dup)". It is empty if there is no communicator.
[[nodiscard]] QString commText(const Timeline& timeline, RankId rank, CommIndex comm);
/// Returns a text such as "MPI_COMM_WORLD" or "window 3 of ranks 0-3". It is empty if there is no
/// communicator.
[[nodiscard]] QString commMembersText(const Timeline& timeline, RankId rank, CommIndex index);

} // namespace stopline::replay
