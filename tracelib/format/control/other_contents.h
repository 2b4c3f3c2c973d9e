#pragma once

#include <cstdint>

namespace stopline::trace {

/// The agent adds this bit to ReplayControl::awaited if that message has been regenerated. The replay then
/// takes it, even if its hash is not the logged one.
inline constexpr std::uint64_t kIsRegenerated = std::uint64_t{1} << 63U;

} // namespace stopline::trace
