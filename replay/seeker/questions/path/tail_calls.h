#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::path {

/// `call` is under way at `end`, but its function has no frame there. Returns the jump by which the program's
/// own code was left, or else the call.
[[nodiscard]] seek::Mark passTailCalls(const seek::HistorySearch& search,
                                       const process::ProcessMemory& unpatched, seek::Found call,
                                       const seek::Mark& end);

} // namespace stopline::path
