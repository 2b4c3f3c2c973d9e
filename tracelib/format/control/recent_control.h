// Settings of a rank under the flight recorder, between the agent (A) and the library (L).
#pragma once

#include <atomic>
#include <cstdint>

namespace stopline::trace {

struct RecentControl {
    std::uint32_t isOn; // A: 1 means that a full log forces no checkpoint.
    /// A: 1 if the rank has no checkpoint or shadow, so the log may pause until the next checkpoint. L resets
    /// it.
    std::atomic<std::uint32_t> logIsUnused;
    std::uint64_t readingBytes;           // A: The value log takes no readings beyond this length.
    std::int32_t contributionsDescriptor; // A: The descriptor of the ContributionRings, or 0.
};

} // namespace stopline::trace
