// Some libraries decide by atomic variables and timers whether to take a lock. Their locks cannot be
// repeated, and need not be: the program's results do not depend on them.
#pragma once

#include "tracelib/preload/features/threads/thread_log.h"

namespace stopline::preload {

enum class CodeKind : std::uint8_t {
    Program,
    Interpreter, ///< Python or Guile: its mutexes follow its own timing, and its semaphores the script
    OpenMp,      ///< LLVM's or Intel's runtime: only its threads count
    Private,     ///< MPI, allocators, and the thread pools of numerical libraries
};

/// Takes none of the loader's locks that a constructor holds.
CodeKind kindOfCode(const void* address);

/// For the replay of a log that has the order of Guile's mutexes.
void orderLocksOfGuile();

/// True if the locks that the code at `caller` takes now are logged or replayed.
inline bool isOrdered(const void* caller) {
    return threadLog.servesProgram() && kindOfCode(caller) == CodeKind::Program;
}

} // namespace stopline::preload
