#pragma once

#include "gdbmi/base/tasks/task.h"
#include "replay/debugger/session/api/search_api.h"

namespace stopline::replay {

/// Gets the partial answers, again from the first one if the query is repeated.
/// For a question that can wait. Other queries go first, such as that for the values in the source.
Task<seek::Answer> askAfterOthers(SearchApi& searches, RankId rank, seek::Query query, PartHandler onPart);
Task<seek::Answer> askAfterOthers(SearchApi& searches, RankId rank, seek::Query query);

} // namespace stopline::replay
