// When a rank that runs alone sends other data than recorded, the debugger replays it a second time, with
// other addresses and other unset bytes. Data that differs between the two replays does not follow from the
// rank's inputs, so it is no sign of a departure.
#pragma once

#include <cstdint>

namespace stopline::trace {

/// The value is "PID SENDS START". The last two are descriptors of that process: the file of SecondSend
/// entries, and a pipe. The first replay writes a byte to the pipe when it needs the second one. In the
/// second replay, START is -1.
inline constexpr const char* kSecondReplayVariable = "STOPLINE_SECOND_REPLAY";

/// A message of the second replay. Those that equal the recorded ones may be missing.
struct SecondSend {
    static constexpr std::uint64_t kEnd = UINT64_MAX;

    /// This many calls were completed before it. The entries ascend, and kEnd means that the second replay
    /// has ended.
    std::uint64_t calls = 0;
    std::uint64_t recordedHash = 0;
    std::uint64_t hash = 0;
};

} // namespace stopline::trace
