// Which ranks a flight recorder saves.
#pragma once

#include "replay/timeline/timeline.h"

namespace stopline::replay {

/// At most `most` ranks, most important first: `failed` or, without one, the ranks that others wait for. Then
/// follow the ranks from which those have received since `keptFrom`, which is indexed by rank.
[[nodiscard]] std::vector<RankId> findSuspects(const Timeline& timeline, std::optional<RankId> failed,
                                               std::span<const EventIndex> keptFrom, std::size_t most);

} // namespace stopline::replay
