// Takes the queries of a search through the spans of a long history.
#pragma once

#include "replay/debugger/session/control/history_past.h"
#include "replay/protocol/seek_protocol.h"

namespace stopline::replay {

class SearchOperation;

/// What the rank's span must have for the query. A query without a place needs some past, at the rank's own
/// place.
[[nodiscard]] PastNeed needOfQuery(const HistoryPast& history, RankId rank, const seek::Query& query);

/// Returns true if a long history has time before the rank's span.
[[nodiscard]] bool hasEarlierTime(const SearchOperation& search, RankId rank);

/// Asks with a span that has the query's place, and begins before the rank's present one.
Future<seek::Answer> askFromEarlier(const SearchOperation& search, RankId rank, const seek::Query& query);

/// Like SearchOperation::require(), for a reverse step or the last hit of a breakpoint. It goes on in the
/// earlier spans of a long history.
Task<seek::Answer> requireInWholeRun(const SearchOperation& search, RankId rank, seek::Query query);

} // namespace stopline::replay
