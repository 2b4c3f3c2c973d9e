// Accesses to memory that may be invalid, which must not crash the program.
#pragma once

#include "tracelib/preload/base/function_ref.h"
#include "tracelib/preload/base/kernel.h"

namespace stopline::preload {

/// Copies memory of a process. The memory need not exist.
[[nodiscard]] bool peekMemory(long pid, Word address, void* bytes, std::size_t size);

void guard(Call<> work);
/// Runs code that follows the program's stack or objects, which may be damaged. While a handler of faults
/// calls abandonGuardedWork(), a fault ends the work.
template <typename Work>
void runGuarded(Work work) {
    guard([&work] { return work(), 0; });
}
/// Returns only if the thread is not in runGuarded().
void abandonGuardedWork();

} // namespace stopline::preload
