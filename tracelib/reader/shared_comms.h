#pragma once

#include "tracelib/format/event.h"

#include <memory>
#include <span>

namespace stopline::trace {

/// Reads the communicator at the start of `bytes`, and sets `used` to its length. Returns null if it is not
/// valid. Readers that get the same bytes share one list of members, and only the first one expands it. It is
/// thread-safe.
[[nodiscard]] std::shared_ptr<const CommInfo> readSharedComm(std::span<const std::byte> bytes,
                                                             std::size_t& used);

} // namespace stopline::trace
