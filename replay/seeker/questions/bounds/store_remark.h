#pragma once

#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::bounds {

/// The probe stands at the moment, directly after a store to `address`. Empty unless that store has left its
/// array.
[[nodiscard]] std::string remarkOnStore(const seek::HistorySearch& search, seek::Probe& probe,
                                        const seek::Mark& moment, seek::Address address);

} // namespace stopline::bounds
