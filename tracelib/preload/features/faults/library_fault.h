// Tells a fault of this library from one of the program. The library is to blame if its own code faults,
// unless the address may have come from the program.
#pragma once

#include <csignal>
#include <ucontext.h>

namespace stopline::preload {

/// Call it in the handler of a fatal signal. If the library is to blame, it tells the agent and returns true.
bool reportLibraryFault(int signal, const siginfo_t& info, const void* context);

} // namespace stopline::preload

/// Returns the LibraryPart that has caused the signal of the calling thread. The debugger calls it at such a
/// stop.
// NOLINTNEXTLINE(readability-identifier-naming): an exported name
extern "C" __attribute__((visibility("default"))) long
stopline_faulty_part(long signal, long code, long address, long instruction, long stack, long link);
