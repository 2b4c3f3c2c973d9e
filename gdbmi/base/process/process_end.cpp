#include "gdbmi/base/process/process_end.h"

#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/base/process/threads.h"
#include "tracelib/format/process_stat.h"

#include <algorithm>
#include <csignal>
#include <cstdint>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace stopline::process {

namespace {

// Older kernel headers lack these system calls. Their numbers are the same on all architectures.
constexpr long kPidfdSendSignal = 424;
constexpr long kPidfdOpen = 434;

/// The first version of the kernel's struct pidfd_info.
struct PidfdInfo {
    std::uint64_t mask;
    std::uint64_t cgroup;
    std::uint32_t pid, tgid, ppid, ruid, rgid, euid, egid, suid, sgid, fsuid, fsgid;
    std::int32_t exitCode;
};
static_assert(sizeof(PidfdInfo) == 64);
constexpr std::uint64_t kPidfdInfoExit = 1U << 3;

} // namespace

int openPidfd(pid_t pid) {
    return static_cast<int>(::syscall(kPidfdOpen, pid, 0));
}

void killProcess(int pidfd, pid_t pid) {
    if (pidfd >= 0) {
        ::syscall(kPidfdSendSignal, pidfd, SIGKILL, nullptr, 0);
    } else if (pid > 0) {
        ::kill(pid, SIGKILL);
    }
}

bool hasEnded(pid_t pid) {
    const auto hasThreadEnded = [pid](pid_t thread) {
        return trace::statInFolder(folderOf(pid) + "/task/" + std::to_string(thread)).hasEnded();
    };
    return hasThreadEnded(pid) && std::ranges::all_of(threadsOf(pid), hasThreadEnded);
}

int zombieStatus(pid_t pid) {
    const trace::ProcessStat stat = trace::statOfProcess(pid);
    const auto status = stat.find(trace::StatField::ExitStatus);
    return stat.hasEnded() && status ? static_cast<int>(*status) : -1;
}

int pidfdStatus(int pidfd) {
    PidfdInfo info{};
    info.mask = kPidfdInfoExit;
    const unsigned long request = _IOWR(0xFF, 11, PidfdInfo);
    if (::ioctl(pidfd, request, &info) != 0 || (info.mask & kPidfdInfoExit) == 0) {
        return -1;
    }
    return info.exitCode;
}

} // namespace stopline::process
