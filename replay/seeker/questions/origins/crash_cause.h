#pragma once

#include "replay/protocol/register_protocol.h"
#include "replay/seeker/mechanisms/flow/flow.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

/// The pointer, index or length that has led to the bad access at `crash`.
[[nodiscard]] CrashCause findCrashCause(const HistorySearch& search, const Mark& crash);

/// The first element of a gather or scatter that is not mapped, although its array is.
[[nodiscard]] std::optional<flow::Part> wildIndex(const flow::Instruction& instruction, Probe& probe);

} // namespace stopline::seek
