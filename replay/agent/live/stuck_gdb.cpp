#include "replay/agent/live/stuck_gdb.h"

#include "gdbmi/base/process/agent_process.h"
#include "replay/agent/live/gdb_watch.h"

#include <csignal>
#include <filesystem>
#include <fstream>
#include <utility>

namespace stopline::agent {

namespace {

/// A text that changes whenever a thread of the process runs. Empty unless its tracer has stopped them all.
std::string standstillOf(pid_t process) {
    std::string switches;
    std::error_code error;
    std::filesystem::directory_iterator task("/proc/" + std::to_string(process) + "/task", error);
    for (; task != std::filesystem::directory_iterator(); task.increment(error)) {
        std::ifstream status(task->path() / "status");
        for (std::string line; std::getline(status, line);) {
            if (line.starts_with("State:") && !line.starts_with("State:\tt")) {
                return {};
            }
            if (line.starts_with("voluntary_ctxt_switches:")) {
                switches += line;
            }
        }
    }
    return switches;
}

} // namespace

void StuckGdb::check(pid_t gdb, pid_t debuggee, bool isFirst) {
    const std::string before = std::exchange(m_standstill, standstillOf(debuggee));
    const bool hasStoodStill = !isFirst && !before.empty() && before == m_standstill;
    // Only the death of a watched gdb leaves its process stopped.
    if (hasStoodStill && gdb > 0 && isWatchedGdb(gdb) && tracerOf(debuggee) == gdb) {
        m_killed = ::kill(gdb, SIGKILL) == 0;
    }
}

std::string StuckGdb::takeEndText(int waitStatus) {
    return std::exchange(m_killed, false) ? "a timeout" : statusText(waitStatus);
}

} // namespace stopline::agent
