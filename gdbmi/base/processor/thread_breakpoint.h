// A hardware breakpoint for one traced thread. Other threads and forked children do not have it.
#pragma once

#include <cstdint>

namespace stopline::processor {

/// The thread must be stopped. It will get SIGTRAP before the instruction at `address`. The address 0 removes
/// the breakpoint. Returns false if the host offers none.
[[nodiscard]] bool setThreadBreakpoint(int thread, std::uint64_t address);

} // namespace stopline::processor
