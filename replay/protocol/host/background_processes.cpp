#include "replay/protocol/host/background_processes.h"

#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/base/process/process_facts.h"
#include "gdbmi/base/process/process_tree.h"
#include "tracelib/format/mapping.h"
#include "tracelib/format/process_stat.h"

#include <algorithm>
#include <csignal>
#include <set>
#include <unistd.h>

namespace stopline::agent {
namespace {

/// False for a zombie.
bool hasRankEnvironment(pid_t pid) {
    const std::string start = std::string(trace::kMapVariable) + '=';
    return std::ranges::any_of(process::environmentOf(pid),
                               [&start](const std::string& entry) { return entry.starts_with(start); });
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
    const std::string output = process::linkTarget(process::ownDescriptorLink(STDOUT_FILENO));
    return output.starts_with("pipe:") &&
           std::ranges::any_of(process::descriptorsOf(pid), [&](int descriptor) {
               return descriptor > STDERR_FILENO && process::descriptorTarget(pid, descriptor) == output;
           });
}

} // namespace

std::vector<BackgroundProcess> programChildren() {
    std::vector<BackgroundProcess> found;
    for (const pid_t pid : process::childrenOf(::getpid())) {
        const pid_t session = ::getsid(pid);
        const bool inOwnSession = session != ::getsid(0);
        // Checkpoints and replays have process groups of their own in the agent's session.
        if (session < 0 || (!inOwnSession && ::getpgid(pid) != ::getpgrp())) {
            continue;
        }
        const trace::ProcessStat stat = trace::statOfProcess(pid);
        if (stat.exists() && (inOwnSession || !hasCheckpointMask(stat)) && hasRankEnvironment(pid)) {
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
