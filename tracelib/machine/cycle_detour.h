// Leads the instructions that read the cycle counter to a function. Making them fault instead would also
// affect the kernel's clocks, child processes, and programs that block or handle the signal.
#pragma once

#include "tracelib/machine/detour.h"

namespace stopline::machine {

/// Returns the offset of the first bytes that look like a reading, or the size. They may lie in another
/// instruction.
[[nodiscard]] std::size_t findCycleReading(Code code);

struct CycleReading {
    std::uint64_t cycles;
    std::uint64_t processor; ///< It is 0 if the instruction does not tell.
};
/// The handler may change the reading. `resume` is the address after the instruction.
using CycleHandler = void (*)(CycleReading& reading, std::intptr_t resume);
/// Only the calling thread's readings reach the handler, and only while `paused` is false. Returns false if
/// this processor cannot take detours.
bool handleCycleReadings(CycleHandler handler, const bool& paused);

/// `code` lies in memory, begins with the reading, and goes on to the end of its function.
[[nodiscard]] std::optional<Detour> planCycleDetour(Code code, HasRoom hasRoom);

} // namespace stopline::machine
