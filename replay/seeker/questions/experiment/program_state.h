#pragma once

#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::experiment {

/// A copy of the program's own memory in a probe, without that of MPI and of Stopline.
struct ProgramState {
    enum class Extent : std::uint8_t {
        Variables,
        Whole, ///< also thread-local variables, and memory that the program has mapped itself
    };

    /// Memory beyond `mostBytes` is left out.
    ProgramState(seek::ProgramImage& image, seek::Probe& probe, std::uint64_t mostBytes,
                 Extent extent = Extent::Variables);

    std::vector<seek::Cell>
        cells; ///< the stack, the variables of the program and its runtimes, and the heap blocks
    std::vector<std::uint64_t> registers; ///< of the program's innermost frame
    bool isComplete = true;

    /// The addresses of the first words that differ.
    [[nodiscard]] std::vector<seek::Address> differences(const ProgramState& other, std::size_t most) const;
};

} // namespace stopline::experiment
