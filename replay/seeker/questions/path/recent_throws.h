#pragma once

#include "replay/protocol/exception_protocol.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::path {

/// One exception, as the unwinder has seen it.
struct Throw {
    seek::Mark moment;   ///< The first entry into the unwinder. A rethrow does not count.
    seek::Thrown thrown; ///< It has no place yet.
    bool isOpen = true;  ///< No handler has finished with it.
};

/// Returns the exceptions of the last few calls before a moment, the earliest first.
[[nodiscard]] std::vector<Throw> recentThrows(const seek::HistorySearch& search, const seek::Mark& before);

} // namespace stopline::path
