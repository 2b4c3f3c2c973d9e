// System calls in a process with protected pages. The kernel would fail them with EFAULT instead of raising
// a signal, so a filter turns them into SIGSYS.
#pragma once

namespace stopline::preload {

/// Traps every call that may take a pointer, except those of stoplineUnfilteredCall().
[[nodiscard]] bool trapCallsWithPointers();

} // namespace stopline::preload
