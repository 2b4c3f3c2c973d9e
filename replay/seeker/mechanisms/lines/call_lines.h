#pragma once

#include "replay/seeker/mechanisms/probe/program_image.h"

namespace stopline::seek {

/// A call instruction, with the line that it has in the source.
struct CallLine {
    Address begin = 0;
    Address end = 0;
    int line = 0;
};

/// Returns those MPI calls of an unoptimised Fortran function to which the line table gives another line.
/// They are in the order of their addresses.
[[nodiscard]] std::vector<CallLine> callsAtOtherLines(ProgramImage& image, const Function& function);

} // namespace stopline::seek
