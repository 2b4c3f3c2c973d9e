// Patterns of communication, each of which strains another part of the debugger.
#pragma once

#include "tests/unit/replay/support/script.h"

#include <string_view>

namespace stopline::simulated {

/// One rank of a job that repeats a pattern.
struct Participant {
    replay::test::RankScript& calls;
    std::int32_t rank = 0;
    std::int32_t ranks = 0;
    std::int32_t rounds = 0;

    [[nodiscard]] std::int32_t left() const { return (rank + ranks - 1) % ranks; }
    [[nodiscard]] std::int32_t right() const { return (rank + 1) % ranks; }
};

/// Writes the rank's calls after MPI_Init. Their total over the ranks is proportional to the ranks and to the
/// rounds.
using Pattern = void (*)(const Participant&);

/// Returns null for an unknown name.
[[nodiscard]] Pattern patternNamed(std::string_view name);
/// Returns the value log that the checks in the rank would write for its one-sided calls.
[[nodiscard]] std::string windowChecksOf(const replay::test::RankTrace& rank);
[[nodiscard]] trace::CommInfo worldOf(std::int32_t ranks);

} // namespace stopline::simulated
