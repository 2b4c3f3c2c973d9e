#pragma once

#include "replay/seeker/questions/process_state/loaded_files.h"

namespace stopline::verify {

/// The general registers in DWARF's order, and the pc.
using RegisterSet = std::vector<std::uint64_t>;

/// One side of a comparison: a process that stands still.
struct ProcessView {
    /// `stopped` has the threads whose registers are known.
    ProcessView(int process, std::vector<RegisterSet> stopped)
        : pid(process), space(process), files(process, space), threads(std::move(stopped)) {}

    int pid;
    AddressSpace space;
    LoadedFiles files;
    std::vector<RegisterSet> threads;
};

} // namespace stopline::verify
