// Optimised code loads values that it may not need. A load whose value it discards is no access of the
// program.
#pragma once

#include "replay/seeker/questions/data_races/race_verdicts.h"
#include "replay/seeker/questions/memory/checked_replay.h"

namespace stopline::memory {

/// One bit for each byte of the paused thread's load that any execution can use.
[[nodiscard]] std::uint64_t usableBytes(CheckedReplay& replay);
/// The loads of these races for which it depends on the execution.
[[nodiscard]] std::vector<races::Watch> doubtfulLoads(CheckedReplay& replay,
                                                      std::span<const races::Verdict> verdicts);
/// Replays to one of them, and follows its value.
[[nodiscard]] bool discardsLoad(Stretch& stretch, const races::Watch& load);

} // namespace stopline::memory
