#include "replay/agent/live/gdb_watch.h"

#include "gdbmi/base/process/agent_process.h"
#include "replay/agent/live/rank_rescue.h"

#include <csignal>
#include <cstring>
#include <map>
#include <sys/ptrace.h>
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
        ::ptrace(PTRACE_SEIZE, gdb, nullptr, long{PTRACE_O_TRACEEXIT});
    }
}

bool isWatchedGdb(pid_t pid) {
    return debuggees().contains(pid);
}

void resumeWatchedGdb(pid_t gdb, int status) {
    const int event = status >> 16;
    long signal = event == 0 ? WSTOPSIG(status) : 0;
    if (event == PTRACE_EVENT_STOP && WSTOPSIG(status) != SIGTRAP) {
        ::ptrace(PTRACE_LISTEN, gdb, nullptr, nullptr); // it stays stopped until SIGCONT
        return;
    }
    if (event == PTRACE_EVENT_EXIT) {
        if (const auto entry = debuggees().extract(gdb); entry && tracerOf(entry.mapped()) == gdb) {
            stopAllThreads(entry.mapped());
        }
    }
    if (signal == SIGTERM || signal == SIGHUP) {
        signal = SIGKILL; // gdb would detach before it exits
    }
    ::ptrace(PTRACE_CONT, gdb, nullptr, signal);
}

void killWatchedGdb(pid_t gdb) {
    constexpr int kLooks = 2000;
    constexpr useconds_t kLookUs = 250;
    const bool watched = debuggees().erase(gdb) > 0 && tracerOf(gdb) == ::getpid();
    ::kill(gdb, SIGKILL);
    // PTRACE_DETACH succeeds once gdb is at its exit stop.
    for (int look = 0; watched && look < kLooks; ++look) {
        if (::ptrace(PTRACE_DETACH, gdb, nullptr, nullptr) == 0 || hasEnded(gdb)) {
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
