// System calls in a process with protected pages. The kernel would fail them with EFAULT instead of raising
// a signal, so a filter turns them into SIGSYS.
#pragma once

#include "tracelib/preload/datalog/kernel.h"

/// Passes the filter. Returns -errno on failure.
extern "C" long stoplineUnfilteredCall(long number, long a = 0, long b = 0, long c = 0, long d = 0,
                                       long e = 0, long f = 0);

namespace stopline::preload {

/// Traps every call that may take a pointer.
[[nodiscard]] bool trapCallsWithPointers();

} // namespace stopline::preload
