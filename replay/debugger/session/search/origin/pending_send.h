#pragma once

#include "gdbmi/base/tasks/task.h"
#include "replay/debugger/chains/origin_chain.h"

namespace stopline::replay {

class SearchOperation;

/// For a choice of a sent element whose buffer had another value at the call: follows the write that has
/// changed the buffer before the send was complete. The answer has no links if there is none.
Task<seek::Answer> followPendingSend(const SearchOperation& search, const Timeline& timeline,
                                     OriginChoice sent);

} // namespace stopline::replay
