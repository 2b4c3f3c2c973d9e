// Reads the table of window regions of a rank or a replay.
#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/protocol/mark.h"
#include "tracelib/format/logs/window_log.h"

#include <optional>

namespace stopline::seek {

/// The regions are listed by slot, so some can be free.
[[nodiscard]] std::vector<trace::WindowRegion> windowRegionsOf(const process::ProcessMemory& memory);

/// Returns the address of the same byte of a window in another process of the rank.
[[nodiscard]] std::optional<Address> relocateInWindow(const process::ProcessMemory& from,
                                                      const process::ProcessMemory& to, Address address);

} // namespace stopline::seek
