#pragma once

#include <cstddef>
#include <cstdint>

namespace stopline::trace {

/// contentHash() with AVX2, which the processor must have.
[[nodiscard]] std::uint64_t wideContentHash(const void* bytes, std::size_t size);

} // namespace stopline::trace
