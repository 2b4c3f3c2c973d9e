#include "gdbmi/base/process/process_tree.h"

#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/base/process/process_end.h"
#include "gdbmi/base/process/threads.h"
#include "tracelib/format/process_stat.h"

#include <csignal>
#include <fstream>
#include <iterator>
#include <sys/stat.h>
#include <unistd.h>
#include <utility>

namespace stopline::process {

namespace {

/// Every agent of a host does this at the same time, so it must not read all of /proc.
std::vector<pid_t> ownDescendants() {
    std::vector<pid_t> all = childrenOf(::getpid());
    for (std::size_t i = 0; i < all.size(); ++i) {
        const std::vector<pid_t> below = childrenOf(all[i]);
        all.insert(all.end(), below.begin(), below.end());
    }
    return all;
}

} // namespace

std::vector<pid_t> allProcesses() {
    return numberedEntries(kProcRoot);
}

bool belongsToThisUser(pid_t pid) {
    struct stat status {};
    return ::stat(folderOf(pid).c_str(), &status) == 0 && status.st_uid == ::getuid();
}

pid_t parentOf(pid_t pid) {
    return trace::statOfProcess(pid).parent();
}

std::vector<pid_t> childrenOf(pid_t pid) {
    static const bool kernelListsChildren = ::access("/proc/thread-self/children", R_OK) == 0;
    std::vector<pid_t> children;
    if (!kernelListsChildren) {
        children = allProcesses();
        std::erase_if(children, [pid](pid_t other) { return parentOf(other) != pid; });
        return children;
    }
    for (const pid_t thread : threadsOf(pid)) {
        std::ifstream list(folderOf(pid) + "/task/" + std::to_string(thread) + "/children");
        children.insert(children.end(), std::istream_iterator<pid_t>(list), {});
    }
    return children;
}

bool isDescendant(pid_t pid) {
    const pid_t own = ::getpid();
    constexpr int kDeepest = 1000; // a reused pid can make a cycle
    for (int i = 0; i < kDeepest && pid > 1; ++i) {
        pid = parentOf(pid);
        if (pid == own) {
            return true;
        }
    }
    return false;
}

pid_t ancestorNamed(const char* name) {
    pid_t pid = ::getppid();
    while (pid > 0) {
        const trace::ProcessStat ancestor = trace::statOfProcess(pid);
        if (ancestor.name() == name) {
            break;
        }
        pid = ancestor.parent();
    }
    return pid;
}

bool isExpendableFork(pid_t pid) {
    constexpr unsigned kForkedWithoutExec = 0x40;
    constexpr int kExpendable = 1000;
    int adjustment = 0;
    std::ifstream(folderOf(pid) + "/oom_score_adj") >> adjustment;
    return adjustment == kExpendable &&
           (trace::statOfProcess(pid).numberOrZero(trace::StatField::Flags) & kForkedWithoutExec) != 0;
}

void killOwnGroup() {
    const pid_t own = ::getpid();
    if (::getpgrp() != own) {
        return;
    }
    for (const pid_t pid :
         ownDescendants()) { // Slurm puts all tasks of a node into the group of the first one
        if (::getpgid(pid) == own) {
            ::kill(pid, SIGKILL);
        }
    }
}

void killDescendants() {
    constexpr int kRounds = 50;
    constexpr int kStepMs = 2;
    std::vector<pid_t> before;
    for (int i = 0; i < kRounds; ++i) {
        const std::vector<pid_t> now = ownDescendants();
        bool found = false;
        for (const pid_t pid : now) {
            found = (!hasEnded(pid) && ::kill(pid, SIGKILL) == 0) || found;
        }
        // An orphan that has changed its parent during the walk is in the next one.
        if (std::exchange(before, now) == now && !found) {
            break;
        }
        ::usleep(kStepMs * 1000);
    }
}

} // namespace stopline::process
