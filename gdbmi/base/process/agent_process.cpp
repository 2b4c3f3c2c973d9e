#include "gdbmi/base/process/agent_process.h"

#include "gdbmi/base/process/process_census.h"
#include "gdbmi/base/process/process_maps.h"
#include "tracelib/format/process_stat.h"

#include <array>
#include <cerrno>
#include <charconv>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <dirent.h>
#include <fcntl.h>
#include <filesystem>
#include <string_view>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <utility>

// Older kernel headers lack these. The numbers are the same on all architectures.
#ifndef SYS_pidfd_send_signal
#define SYS_pidfd_send_signal 424
#endif
#ifndef SYS_pidfd_open
#define SYS_pidfd_open 434
#endif
#ifndef SYS_close_range
#define SYS_close_range 436
#endif

namespace stopline::agent {
namespace {

std::string readFile(const std::string& path) {
    std::string text;
    const int fd = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return text;
    }
    std::array<char, 4096> buffer{};
    ssize_t got = 0;
    while ((got = ::read(fd, buffer.data(), buffer.size())) > 0) {
        text.append(buffer.data(), static_cast<std::size_t>(got));
    }
    ::close(fd);
    return text;
}

std::string procPath(pid_t pid, const char* file) {
    return "/proc/" + std::to_string(pid) + "/" + file;
}

/// Calls `handler` with each name in the directory that is a number; false when there is no such directory.
template <typename Handler>
bool forEachNumber(const std::string& directory, Handler handler) {
    DIR* listing = ::opendir(directory.c_str());
    if (listing == nullptr) {
        return false;
    }
    while (const dirent* entry = ::readdir(listing)) {
        pid_t number = 0;
        const char* end = entry->d_name + std::strlen(entry->d_name);
        if (const auto result = std::from_chars(entry->d_name, end, number);
            result.ec == std::errc{} && result.ptr == end) {
            handler(number);
        }
    }
    ::closedir(listing);
    return true;
}

/// Every agent of a host does this at the same time, so it must not read all of /proc.
std::vector<pid_t> descendants() {
    std::vector<pid_t> all = childrenOf(::getpid());
    for (std::size_t i = 0; i < all.size(); ++i) {
        const std::vector<pid_t> below = childrenOf(all[i]);
        all.insert(all.end(), below.begin(), below.end());
    }
    return all;
}

/// The kernel's struct pidfd_info in its first version, and the request for the exit code.
struct PidfdInfo {
    std::uint64_t mask;
    std::uint64_t cgroup;
    std::uint32_t pid, tgid, ppid, ruid, rgid, euid, egid, suid, sgid, fsuid, fsgid;
    std::int32_t exitCode;
};
static_assert(sizeof(PidfdInfo) == 64);
constexpr std::uint64_t kPidfdInfoExit = 1U << 3;

constexpr std::array<std::string_view, 6> kSharedFilePrefixes = {"vader_segment.", "sm_segment.", "osc_rdma.",
                                                                 "osc_sm.", "coll_sm.", "mpich_shm_"};

bool isMpiSharedFile(std::string_view path) {
    constexpr std::string_view directory = "/dev/shm/";
    if (!path.starts_with(directory)) {
        return false;
    }
    const std::string_view name = path.substr(directory.size());
    for (const std::string_view prefix : kSharedFilePrefixes) {
        if (name.starts_with(prefix)) {
            return true;
        }
    }
    return false;
}

/// ".<job in hex>.<rank on this node>", the end of the names of this rank's segments; empty when the launcher
/// says neither.
std::string ownSegmentEnding() {
    const char* job = std::getenv("OMPI_MCA_ess_base_jobid");
    const char* rank = std::getenv("OMPI_COMM_WORLD_LOCAL_RANK");
    if (job == nullptr || rank == nullptr) {
        return {};
    }
    std::array<char, 64> text{};
    std::snprintf(text.data(), text.size(), ".%lx.%s", std::strtoul(job, nullptr, 10), rank);
    return text.data();
}

void removeSessionDirectory(bool last) {
    const char* name = std::getenv("PMIX_SERVER_TMPDIR");
    if (name == nullptr || name[0] != '/') {
        return;
    }
    // "/tmp/ompi.HOST.UID/pid.N" or "/tmp/prte.HOST.UID/dvm.N": anything else is not known well enough to
    // remove.
    const std::filesystem::path directory = name;
    const std::string parent = directory.parent_path().filename().string();
    const std::string leaf = directory.filename().string();
    struct stat info {};
    const bool shared = parent.starts_with("ompi.") || parent.starts_with("prte.");
    const bool alone = leaf.starts_with("prterun.") || // Open MPI 5, with a separate PRRTE or its own
                       (leaf.starts_with("ompi.") && leaf.find_first_not_of("0123456789", 5) == std::string::npos);
    if ((!shared && !alone) ||
        leaf.find('.') == std::string::npos || leaf.starts_with(".")) {
        return;
    }
    // One that is gone already, by the launcher's own hand, may have left the directory of all jobs behind.
    if (::lstat(name, &info) == 0 && (!S_ISDIR(info.st_mode) || info.st_uid != ::geteuid())) {
        return;
    }
    // Other agents of the job and its dying ranks remove the same files at this moment, and each may be put
    // off by what another has taken away under its hands: again, until there is nothing.
    constexpr int kTries = 40;
    constexpr int kStepMs = 5;
    std::error_code ignored;
    for (int i = 0; i < kTries && std::filesystem::exists(directory, ignored); ++i) {
        if (i > 0) {
            ::usleep(kStepMs * 1000);
        }
        std::filesystem::remove_all(directory, ignored);
    }
    // What ranks make for themselves when the launcher dies while they start.
    if (const char* job = std::getenv("OMPI_MCA_ess_base_jobid"); job != nullptr) {
        const unsigned long family = std::strtoul(job, nullptr, 10) >> 16U;
        std::filesystem::remove_all(directory.parent_path() / ("jf." + std::to_string(family)), ignored);
    }
    if (last && shared) {
        ::rmdir(directory.parent_path().c_str());
    }
}

} // namespace

int openPidfd(pid_t pid) {
    return static_cast<int>(::syscall(SYS_pidfd_open, pid, 0));
}

void killProcess(int pidfd, pid_t pid) {
    if (pidfd >= 0) {
        ::syscall(SYS_pidfd_send_signal, pidfd, SIGKILL, nullptr, 0);
    } else if (pid > 0) {
        ::kill(pid, SIGKILL);
    }
}

void closeDescriptorsFrom(int first) {
    if (::syscall(SYS_close_range, first, ~0U, 0) == 0) {
        return;
    }
    // Before Linux 5.9. opendir would allocate.
    const int listing = ::open("/proc/self/fd", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    alignas(dirent64) char buffer[4096];
    for (long size = 0; (size = ::syscall(SYS_getdents64, listing, buffer, sizeof buffer)) > 0;) {
        for (long at = 0; at < size;) {
            const auto* entry = reinterpret_cast<const dirent64*>(buffer + at);
            int fd = -1;
            std::from_chars(entry->d_name, entry->d_name + std::strlen(entry->d_name), fd);
            if (fd >= first && fd != listing) {
                ::close(fd);
            }
            at += entry->d_reclen;
        }
    }
    ::close(listing);
}

std::string descriptorPath(int fd) {
    // Extra slashes mean nothing in a path, but keep its length.
    std::string pid = std::to_string(::getpid());
    pid.insert(0, pid.size() < 10 ? 10 - pid.size() : 0, '/');
    return "/proc/" + pid + "/fd/" + std::to_string(fd);
}

bool hasEnded(pid_t pid) {
    const std::string tasks = procPath(pid, "task");
    const auto lives = [&tasks](pid_t thread) {
        return !trace::statInFolder(tasks + "/" + std::to_string(thread)).hasEnded();
    };
    bool alive = lives(pid);
    if (!alive) {
        forEachNumber(tasks, [&](pid_t thread) { alive = alive || lives(thread); });
    }
    return !alive;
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

pid_t tracerOf(pid_t pid) {
    const std::string status = readFile(procPath(pid, "status"));
    const std::size_t at = status.find("TracerPid:");
    return at == std::string::npos ? 0
                                   : static_cast<pid_t>(std::strtol(status.c_str() + at + 10, nullptr, 10));
}

pid_t parentOf(pid_t pid) {
    return trace::statOfProcess(pid).parent();
}

bool isDescendant(pid_t pid) {
    const pid_t own = ::getpid();
    constexpr int kDeepest = 1000; // numbers may be given anew meanwhile
    for (int i = 0; i < kDeepest && pid > 1; ++i) {
        pid = parentOf(pid);
        if (pid == own) {
            return true;
        }
    }
    return false;
}

void killOwnGroup() {
    const pid_t own = ::getpid();
    if (::getpgrp() != own) {
        return;
    }
    for (const pid_t pid : descendants()) { // Slurm puts all tasks of a node into the group of the first one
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
        const std::vector<pid_t> now = descendants();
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

std::vector<std::string> mappedSharedFiles(pid_t pid) {
    std::vector<std::string> files;
    for (const debuginfo::Mapping& mapping : debuginfo::mapsOf(pid)) {
        if (!mapping.deleted && isMpiSharedFile(mapping.path) && (files.empty() || files.back() != mapping.path)) {
            files.push_back(mapping.path);
        }
    }
    return files;
}

void removeSegments(const std::vector<std::string>& sharedFiles) {
    for (const std::string& file : sharedFiles) {
        ::unlink(file.c_str());
    }
    const std::string ending = ownSegmentEnding();
    if (!ending.empty()) {
        std::error_code error;
        for (const auto& entry : std::filesystem::directory_iterator("/dev/shm", error)) {
            if (const std::string path = entry.path().string();
                isMpiSharedFile(path) && path.ends_with(ending)) {
                ::unlink(path.c_str());
            }
        }
    }
}

void removeLauncherFiles(const std::vector<std::string>& sharedFiles, bool last) {
    removeSegments(sharedFiles);
    removeSessionDirectory(last);
}

void removeLauncherFilesLater(pid_t launcher, bool last) {
    constexpr int kLongestMs = 3000;
    constexpr int kStepMs = 10;
    if (::fork() != 0) {
        return;
    }
    ::setsid();               // the launcher ends what is in the agent's group
    closeDescriptorsFrom(0);  // nobody is to wait for the end of an output of the job
    for (int waited = 0; waited < kLongestMs; waited += kStepMs) {
        if (hasEnded(launcher)) {
            removeLauncherFiles({}, last);
            break;
        }
        ::usleep(kStepMs * 1000);
    }
    ::_exit(0);
}

} // namespace stopline::agent
