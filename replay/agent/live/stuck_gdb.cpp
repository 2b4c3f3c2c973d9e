#include "replay/agent/live/stuck_gdb.h"

#include "gdbmi/base/process/threads.h"
#include "replay/agent/live/gdb_watch.h"

#include <csignal>
#include <utility>

namespace stopline::agent {

namespace {

/// A text that changes whenever a thread of the process runs. Empty unless its tracer has stopped them all.
std::string standstillOf(pid_t process) {
    std::string switches;
    for (const pid_t thread : process::threadsOf(process)) {
        const process::ThreadStatus status(thread);
        if (status.exists() && !status.isStoppedByTracer()) {
            return {};
        }
        if (const std::optional<std::uint64_t> count = status.voluntarySwitches()) {
            switches += std::to_string(*count) + ' ';
        }
    }
    return switches;
}

} // namespace

void StuckGdb::check(pid_t gdb, pid_t debuggee, bool isFirst) {
    const std::string before = std::exchange(m_standstill, standstillOf(debuggee));
    const bool hasStoodStill = !isFirst && !before.empty() && before == m_standstill;
    // Only the death of a watched gdb leaves its process stopped.
    if (hasStoodStill && gdb > 0 && isWatchedGdb(gdb) && process::tracerOf(debuggee) == gdb) {
        m_killed = ::kill(gdb, SIGKILL) == 0;
    }
}

std::string StuckGdb::takeEndText(int waitStatus) {
    return std::exchange(m_killed, false) ? "a timeout" : statusText(waitStatus);
}

} // namespace stopline::agent
