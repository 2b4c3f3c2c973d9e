#include "tracelib/preload/features/checks/end_stacks.h"

#include "tracelib/preload/base/guarded_access.h"
#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/base/pool.h"
#include "tracelib/preload/base/spin_lock.h"
#include "tracelib/preload/features/checks/call_stacks.h"
#include "tracelib/preload/features/faults/crash_watch.h"
#include "tracelib/preload/rank/process/library_work.h"
#include "tracelib/preload/rank/process/rank.h"

#include <new>

namespace stopline::preload {

namespace {

struct EndStacks {
    Reporter reporter;
    CallStacks stacks{reporter};
};
/// Its pages stay untouched until the end, so checkpoints and images do not grow.
constinit void* endStackPages = nullptr;
constinit EndStacks* endStacks = nullptr;
constinit std::atomic<bool> endStacksLock{false};
__thread bool logsEndStack __attribute__((tls_model("initial-exec")));

void logUncheckedEnd(int signal, const char* verdict) {
    if (endStackPages == nullptr || !rank.owner || kernel(SYS_getpid) != rank.pid || rank.replays() ||
        std::exchange(logsEndStack, true)) {
        return;
    }
    {
        const KeepErrno keep;
        const LibraryScope library;
        ScriptStack script;
        runGuarded([&script] { script.read(); });
        const SpinGuard guard(endStacksLock);
        endStacks = endStacks != nullptr ? endStacks : new (endStackPages) EndStacks;
        CallMark mark{rank.recorder.lastEvent(), thread.ordinal, 0, false};
        endStacks->stacks.addToEnd(mark, signal != 0, script);
        Reporter::write(CheckRecord::Kind::End, mark, std::uint64_t(signal), verdict);
    }
    logsEndStack = false;
}

} // namespace

void startEndStacks() {
    endStackPages = takePages(sizeof(EndStacks));
    CrashWatch::start(logUncheckedEnd);
}

void noteUncheckedEndStack() {
    logUncheckedEnd(0, "");
}

} // namespace stopline::preload
