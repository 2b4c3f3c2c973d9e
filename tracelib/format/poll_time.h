// A poll is one call for all its tries, and the program may work between them. The `mode` of the poll's end
// event says which part of its length was spent in MPI: 2^(-mode / 4). It is a matter of chance, like a time.
#pragma once

#include "tracelib/format/types.h"

#include <cstdint>

namespace stopline::trace {

/// A shorter pause between two tries belongs to a loop that only waits.
inline constexpr TimeNs kShortestWorkNs = 20'000;
/// From this mode on, at least half of a poll was work.
inline constexpr std::int32_t kMostlyWorkMode = 4;

inline constexpr std::int32_t kLargestPollMode = 128;

/// Multiplies a time by 2^(-1/4). Arithmetic on reals would change the program's exception flags.
[[nodiscard]] constexpr TimeNs shrunkByOneMode(TimeNs time) {
    return time / 1024 * 861 + time % 1024 * 861 / 1024;
}

[[nodiscard]] constexpr std::int32_t pollMode(TimeNs length, TimeNs work) {
    std::int32_t mode = 0;
    // Half a step less rounds to the nearest mode.
    for (TimeNs inside = length - length / 12; inside > length - work && mode < kLargestPollMode; ++mode) {
        inside = shrunkByOneMode(inside);
    }
    return mode;
}

/// Returns the part of a poll's length that was spent in MPI, to within 9%.
[[nodiscard]] constexpr TimeNs timeInsidePoll(TimeNs length, std::int32_t mode) {
    for (std::int32_t step = 0; step < mode && step < kLargestPollMode; ++step) {
        length = shrunkByOneMode(length);
    }
    return length;
}

[[nodiscard]] constexpr std::int64_t percentOfWork(std::int32_t mode) {
    return (100'000 - timeInsidePoll(100'000, mode) + 500) / 1000;
}

} // namespace stopline::trace
