#include "gdbmi/base/process/background_processes.h"

#include "gdbmi/base/process/process_census.h"
#include "tracelib/format/mapping.h"
#include "tracelib/format/process_stat.h"

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <set>
#include <unistd.h>

namespace stopline::agent {
namespace {

/// False for a zombie.
bool hasRankEnvironment(const std::filesystem::path& process) {
    std::ifstream environment(process / "environ");
    for (std::string entry; std::getline(environment, entry, '\0');) {
        if (entry.starts_with(std::string(trace::kMapVariable) + '=')) {
            return true;
        }
    }
    return false;
}

/// A new checkpoint has not always left the agent's process group yet. It blocks all signals but SIGSYS,
/// whereas a shell that starts a command blocks that one too. gdb makes a fork take one step before it
/// detaches, which unblocks SIGTRAP.
bool hasCheckpointMask(const trace::ProcessStat& stat) {
    constexpr unsigned long kAllButKillStopAndSys = 0x3ffb'feff;
    return (stat.numberOrZero(trace::StatField::BlockedSignals) | 1UL << (SIGTRAP - 1)) ==
           kAllButKillStopAndSys;
}

/// Whether the process has the agent's standard output open under a number above 2.
bool hasCopyOfOutput(pid_t pid) {
    std::error_code error;
    const std::filesystem::path output = std::filesystem::read_symlink("/proc/self/fd/1", error);
    std::filesystem::directory_iterator it("/proc/" + std::to_string(pid) + "/fd", error);
    for (; output.native().starts_with("pipe:") && it != std::filesystem::directory_iterator();
         it.increment(error)) {
        if (std::strtol(it->path().filename().c_str(), nullptr, 10) > STDERR_FILENO &&
            std::filesystem::read_symlink(it->path(), error) == output) {
            return true;
        }
    }
    return false;
}

} // namespace

std::vector<BackgroundProcess> programChildren() {
    std::vector<BackgroundProcess> found;
    for (const pid_t pid : childrenOf(::getpid())) {
        const std::filesystem::path process = "/proc/" + std::to_string(pid);
        const pid_t session = ::getsid(pid);
        const bool inOwnSession = session != ::getsid(0);
        // Checkpoints and replays have process groups of their own in the agent's session.
        if (session < 0 || (!inOwnSession && ::getpgid(pid) != ::getpgrp())) {
            continue;
        }
        const trace::ProcessStat stat = trace::statOfProcess(pid);
        if (stat.exists() && (inOwnSession || !hasCheckpointMask(stat)) && hasRankEnvironment(process)) {
            found.push_back({pid, std::string(stat.name()), inOwnSession});
        }
    }
    return found;
}

bool childHoldsLauncherOutput() {
    return hasCopyOfOutput(::getpid()) &&
           std::ranges::any_of(programChildren(), hasCopyOfOutput, &BackgroundProcess::pid);
}

std::string namesOf(const std::vector<BackgroundProcess>& processes) {
    std::set<std::string> names;
    for (const BackgroundProcess& process : processes) {
        names.insert(process.name);
    }
    std::string text;
    for (const std::string& name : names) {
        text += (text.empty() ? "" : ", ") + name;
    }
    return text;
}

} // namespace stopline::agent
