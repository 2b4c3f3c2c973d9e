// The numbers that an output statement hands to a Fortran runtime whose functions are not known.
#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/flow/flow.h"
#include "replay/seeker/mechanisms/probe/program_image.h"

#include <map>
#include <set>
#include <vector>

namespace stopline::experiment {

/// The registers that the code has prepared for one call.
struct PassedValues {
    std::set<flow::Location> written;
    std::set<flow::Location> constant; ///< such as a unit or the length of a string

    /// Each way to read them as numbers: by value, by reference, and through a descriptor.
    [[nodiscard]] std::vector<seek::Operand> numbers(const flow::Machine& machine) const;
};

/// The library calls of the PRINT and WRITE statements near the frame's line. Empty for other languages.
[[nodiscard]] std::map<seek::Address, PassedValues>
callsOfOutputStatements(seek::ProgramImage& image, const seek::StackFrame& frame,
                        const process::ProcessMemory& memory);

} // namespace stopline::experiment
