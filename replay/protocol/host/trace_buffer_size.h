// The default size of a rank's trace buffer. A long run fills all of it, so it must fit beside a job that
// fills its host.
#pragma once

#include <cstdint>

namespace stopline::agent {

/// `addressSpace` is the rank's limit, and `memory` that of all ranks of the host.
[[nodiscard]] std::uint64_t traceBufferBytesFor(std::uint64_t addressSpace, std::uint64_t memory,
                                                std::uint64_t localRanks);
/// For this agent's rank, which inherits its limits.
[[nodiscard]] std::uint64_t defaultTraceBufferBytes();

} // namespace stopline::agent
