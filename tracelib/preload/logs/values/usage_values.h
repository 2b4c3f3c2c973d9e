// The results of getrusage() and times() in the value log. Each is noted as its changes since the last one.
#pragma once

#include <cstdint>
#include <span>

namespace stopline::preload {

/// Replaces the result and the structure of the main thread's call by the recorded ones, if the log that is
/// followed has them. Then it notes both.
void exchangeUsage(std::int64_t& result, std::span<std::byte> structure);

} // namespace stopline::preload
