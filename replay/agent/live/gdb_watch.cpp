#include "replay/agent/live/gdb_watch.h"

#include "gdbmi/base/process/process_end.h"
#include "gdbmi/base/process/threads.h"
#include "gdbmi/base/process/traced_thread.h"
#include "replay/agent/live/rank_rescue.h"

#include <csignal>
#include <cstring>
#include <map>
#include <sys/wait.h>
#include <unistd.h>

namespace stopline::agent {

namespace {

/// By gdb's pid. The agent has a gdb for the live rank and one for its past.
std::map<pid_t, pid_t>& debuggees() {
    static std::map<pid_t, pid_t> all;
    return all;
}

} // namespace

void watchGdb(pid_t gdb, pid_t debuggee) {
    if (gdb > 0 && debuggees().insert_or_assign(gdb, debuggee).second) {
        process::TracedThread(gdb).seize({.exits = true});
    }
}

bool isWatchedGdb(pid_t pid) {
    return debuggees().contains(pid);
}

void resumeWatchedGdb(pid_t gdb, int status) {
    const process::WaitStatus stop(status);
    const process::TracedThread traced(gdb);
    if (stop.event() == process::WaitStatus::Event::Exit) {
        if (const auto entry = debuggees().extract(gdb); entry && process::tracerOf(entry.mapped()) == gdb) {
            stopAllThreads(entry.mapped());
        }
    }
    if (stop.undeliveredSignal() == SIGTERM || stop.undeliveredSignal() == SIGHUP) {
        traced.resume(process::TracedThread::Until::Signal, SIGKILL); // gdb would detach before it exits
    } else {
        traced.passOn(stop);
    }
}

void killWatchedGdb(pid_t gdb) {
    constexpr int kLooks = 2000;
    constexpr useconds_t kLookUs = 250;
    const bool watched = debuggees().erase(gdb) > 0 && process::tracerOf(gdb) == ::getpid();
    ::kill(gdb, SIGKILL);
    // Detaching succeeds once gdb is at its exit stop.
    for (int look = 0; watched && look < kLooks; ++look) {
        if (process::TracedThread(gdb).detach() || process::hasEnded(gdb)) {
            return;
        }
        ::usleep(kLookUs);
    }
}

std::string statusText(int status) {
    if (WIFSIGNALED(status)) {
        return "signal " + std::to_string(WTERMSIG(status)) + " (" + ::strsignal(WTERMSIG(status)) + ")";
    }
    return "exit code " + std::to_string(WEXITSTATUS(status));
}

} // namespace stopline::agent
