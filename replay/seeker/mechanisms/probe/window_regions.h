// Reads the table of window regions of a rank or a replay.
#pragma once

#include "replay/seeker/mechanisms/probe/process_memory.h"
#include "tracelib/format/logs/window_log.h"

#include <optional>

namespace stopline::seek {

/// By slot, so some can be free.
[[nodiscard]] std::vector<trace::WindowRegion> windowRegionsOf(const ProcessMemory& memory);

/// The same byte of a window in another process of the rank.
[[nodiscard]] std::optional<Address> relocateInWindow(const ProcessMemory& from, const ProcessMemory& to,
                                                      Address address);

} // namespace stopline::seek
