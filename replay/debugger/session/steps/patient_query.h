#pragma once

#include "gdbmi/base/tasks/task.h"
#include "replay/debugger/session/api/search_api.h"

namespace stopline::replay {

/// Asks a question that can wait. Other queries go first, such as that for the values in the source. `onPart`
/// gets the partial answers, again from the first one if the query is repeated.
Task<seek::Answer> askAfterOthers(SearchApi& searches, RankId rank, seek::Query query, PartHandler onPart);
Task<seek::Answer> askAfterOthers(SearchApi& searches, RankId rank, seek::Query query);

} // namespace stopline::replay
