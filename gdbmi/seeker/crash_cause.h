#pragma once

#include "gdbmi/protocol/register_protocol.h"
#include "gdbmi/seeker/history_search.h"

namespace stopline::seek {

/// The pointer, index or length that has led to the bad access at `crash`.
[[nodiscard]] CrashCause findCrashCause(const HistorySearch& search, const Mark& crash);

} // namespace stopline::seek
