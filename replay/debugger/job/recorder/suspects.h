// Which ranks a flight recorder saves.
#pragma once

#include "replay/model/recording/recording_reader.h"
#include "replay/model/timeline/timeline.h"

namespace stopline::replay {

/// At most `most` ranks, most important first: `failed` or, without one, the ranks that others wait for. Then
/// follow the ranks whose contributions to the first one's small reductions stand out, and then those from
/// which the suspects have received since `keptFrom`. That is indexed by rank, as is `recorded`.
[[nodiscard]] std::vector<RankId> findSuspects(const Timeline& timeline, std::optional<RankId> failed,
                                               std::span<const EventIndex> keptFrom, std::size_t most,
                                               std::span<const RecordedRank> recorded = {});

} // namespace stopline::replay
