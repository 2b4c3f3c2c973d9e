// The private data of an OpenMP task belongs to the runtime in the live rank, and to the library in a replay.
// This table lets the seeker translate its addresses.
#pragma once

#include "tracelib/format/logs/thread_log.h"
#include "tracelib/machine/machine.h"

namespace stopline::trace {

/// A task that is running. It lies on the stack of the task's thread.
struct RunningTask {
    std::uint64_t name; ///< It is the same in all processes of the rank; 0 means that the task is not logged.
    std::uint64_t data;
    std::uint64_t bytes;
    std::uint64_t outer; ///< This is the address of the task that the thread has suspended, or 0.
};

struct RunningTasks {
    /// The table lies below the threads' ranges of TaskMemory.
    static constexpr std::uintptr_t kAddress =
        machine::kAsideBegin + machine::kAsideBytes - ((kThreadSlots + 2) << 30);

    struct alignas(64) Thread {
        std::uint64_t innermost; ///< This is the address of a RunningTask, or 0.
    };
    Thread threads[kThreadSlots];
};

} // namespace stopline::trace
