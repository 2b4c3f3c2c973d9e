#include "tracelib/files/record_locks.h"

#include "tracelib/files/system.h"

#include <atomic>
#include <sched.h>
#include <sys/wait.h>

namespace stopline::files {

namespace {

constinit std::atomic<bool> takesRecordLocks = false;

struct SparedTask {
    bool (*function)(void*);
    void* argument;
    bool result = false;
    int error = EIO; ///< stays if the child is killed
};

int runSparedTask(void* given) {
    auto& task = *static_cast<SparedTask*>(given);
    task.result = task.function(task.argument);
    task.error = errno;
    return 0;
}

} // namespace

void expectRecordLocks() {
    takesRecordLocks.store(true);
}

/// Locks belong to a table of descriptors, so a child with a copy of the table can do the work. It shares our
/// memory while this thread sleeps. It sends no SIGCHLD, and neither wait() nor a debugger sees it.
bool runSparingLocks(bool (*task)(void*), void* argument) {
    if (!takesRecordLocks.load()) {
        return task(argument);
    }
    constexpr std::size_t kStackBytes = 128 << 10;
    const TemporaryPages stack(kStackBytes);
    if (stack.data() == nullptr) {
        return false;
    }
    const sys::DeferredSignals deferred;
    SparedTask spared{task, argument};
    const int child =
        clone(runSparedTask, stack.data() + kStackBytes, CLONE_VM | CLONE_VFORK | CLONE_UNTRACED, &spared);
    if (child < 0) {
        return false;
    }
    syscall(SYS_wait4, child, nullptr, __WCLONE, nullptr);
    errno = spared.error;
    return spared.result;
}

} // namespace stopline::files
