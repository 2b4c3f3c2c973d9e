// Finds arrays and their elements in a probe.
#pragma once

#include "replay/protocol/growth_protocol.h"
#include "replay/seeker/mechanisms/search/history_search.h"
#include "replay/seeker/questions/process_state/address_space.h"

#include <vector>

namespace stopline::growth {

/// The blocks of a heap that can be the array, or else its fixed place.
[[nodiscard]] std::vector<verify::Range> placesOf(const Array& array, const std::vector<verify::Range>& heap);
[[nodiscard]] std::vector<Array> arraysAround(const seek::HistorySearch& search, const seek::Mark& moment,
                                              const std::vector<seek::Cell>& cells);
[[nodiscard]] Element elementOf(const seek::HistorySearch& search, const Array& array, const Sample& sample);

} // namespace stopline::growth
