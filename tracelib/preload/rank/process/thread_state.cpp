#include "tracelib/preload/rank/process/thread_state.h"

#include "tracelib/format/control/checkpoint_control.h"
#include "tracelib/format/process_stat.h"
#include "tracelib/preload/base/kernel.h"

#include <cstdio>
#include <cstdlib>
#include <cstring>

namespace stopline::preload {

namespace {

/// A signal makes most blocking system calls fail with EINTR, which would change the program.
bool isInBlockingCall(int tid) {
    char path[64];
    char text[32];
    std::snprintf(path, sizeof path, "/proc/self/task/%d/syscall", tid);
    readText(path, text, sizeof text);
    const long call = text[0] == 'r' ? -1 : std::strtol(text, nullptr, 10);
    return call != -1 && call != SYS_futex && call != SYS_sched_yield;
}

bool takesSignal(int tid) {
    char path[64];
    char text[2048];
    std::snprintf(path, sizeof path, "/proc/self/task/%d/status", tid);
    readText(path, text, sizeof text);
    const char* blocked = std::strstr(text, "SigBlk:");
    return blocked != nullptr &&
           (std::strtoull(blocked + std::strlen("SigBlk:"), nullptr, 16) >> (trace::kCheckpointSignal - 1) &
            1) == 0;
}

} // namespace

bool hasLeftProgram(int tid) {
    constexpr unsigned long kExiting = 4; // PF_EXITING
    char path[64];
    char text[256];
    std::snprintf(path, sizeof path, "/proc/self/task/%d/stat", tid);
    readText(path, text, sizeof text);
    const auto flags = trace::ProcessStatView(text).find(trace::StatField::Flags);
    const long pid = kernel(SYS_getpid);
    return tid != pid && (flags ? (*flags & kExiting) != 0 : kernel(SYS_tgkill, pid, tid, 0) == -ESRCH);
}

bool canInterrupt(int tid) {
    return !isInBlockingCall(tid) && takesSignal(tid);
}

} // namespace stopline::preload
