#pragma once

#include "gdbmi/agent/protocol/register_protocol.h"
#include "replay/seeker/flow/flow.h"
#include "replay/seeker/search/history_search.h"

namespace stopline::seek {

/// The pointer, index or length that has led to the bad access at `crash`.
[[nodiscard]] CrashCause findCrashCause(const HistorySearch& search, const Mark& crash);

/// Of an instruction's argument in memory.
[[nodiscard]] Address addressOf(const flow::Argument& argument, const flow::Machine& machine);

} // namespace stopline::seek
