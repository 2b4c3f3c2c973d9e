// The hash of sent data in recordings of release 0.1.0. Only replays of those use it, so it must not change.
#pragma once

#include <cstddef>
#include <cstdint>

namespace stopline::preload {

[[nodiscard]] std::uint64_t version1SentHash(std::uint64_t seed, const std::byte* at, std::size_t bytes);

} // namespace stopline::preload
