// Some libraries decide by atomic variables and timers whether to take a lock. Their locks cannot be
// repeated, and need not be: the program's results do not depend on them.
#pragma once

#include "tracelib/preload/features/threads/thread_log.h"

namespace stopline::preload {

enum class CodeKind : std::uint8_t {
    Program,
    /// This is Python or Guile. Its mutexes follow its own timing, and its semaphores the script.
    Interpreter,
    OpenMp,  ///< This is LLVM's or Intel's runtime. Only its threads count.
    Private, ///< This is MPI, an allocator, or the thread pool of a numerical library.
};

/// Classifies the code at an address. It takes none of the loader's locks that a constructor holds.
CodeKind kindOfCode(const void* address);

/// Call it for the replay of a log that has the order of Guile's mutexes.
void orderLocksOfGuile();

/// Returns true if the locks that the code at `caller` takes now are logged or replayed.
inline bool isOrdered(const void* caller) {
    return threadLog.servesProgram() && kindOfCode(caller) == CodeKind::Program;
}

} // namespace stopline::preload
