#include "replay/protocol/host/launcher_files.h"

#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/base/process/process_end.h"
#include "gdbmi/base/process/process_maps.h"

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <string_view>
#include <sys/stat.h>
#include <unistd.h>

namespace stopline::agent {

namespace {

constexpr std::array<std::string_view, 6> kSharedFilePrefixes = {
    "vader_segment.", "sm_segment.", "osc_rdma.", "osc_sm.", "coll_sm.", "mpich_shm_"};

bool isMpiSharedFile(std::string_view path) {
    constexpr std::string_view directory = "/dev/shm/";
    if (!path.starts_with(directory)) {
        return false;
    }
    const std::string_view name = path.substr(directory.size());
    return std::ranges::any_of(kSharedFilePrefixes,
                               [name](std::string_view prefix) { return name.starts_with(prefix); });
}

/// The names of this rank's segments end with ".<job in hex>.<rank on this node>". The result is empty if the
/// launcher does not tell both numbers.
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
    const bool alone =
        leaf.starts_with("prterun.") || // Open MPI 5, with a separate PRRTE or its own
        (leaf.starts_with("ompi.") && leaf.find_first_not_of("0123456789", 5) == std::string::npos);
    if ((!shared && !alone) || leaf.find('.') == std::string::npos || leaf.starts_with(".")) {
        return;
    }
    // The launcher may have removed the directory already, and left the directory of all jobs behind.
    if (::lstat(name, &info) == 0 && (!S_ISDIR(info.st_mode) || info.st_uid != ::geteuid())) {
        return;
    }
    // Other agents and dying ranks remove the same files meanwhile, which can make an attempt fail.
    constexpr int kTries = 40;
    constexpr int kStepMs = 5;
    std::error_code ignored;
    for (int i = 0; i < kTries && std::filesystem::exists(directory, ignored); ++i) {
        if (i > 0) {
            ::usleep(kStepMs * 1000);
        }
        std::filesystem::remove_all(directory, ignored);
    }
    // Ranks create this directory if the launcher dies while they start.
    if (const char* job = std::getenv("OMPI_MCA_ess_base_jobid"); job != nullptr) {
        const unsigned long family = std::strtoul(job, nullptr, 10) >> 16U;
        std::filesystem::remove_all(directory.parent_path() / ("jf." + std::to_string(family)), ignored);
    }
    if (last && shared) {
        ::rmdir(directory.parent_path().c_str());
    }
}

} // namespace

std::vector<std::string> mappedSharedFiles(pid_t pid) {
    std::vector<std::string> files;
    for (const process::Mapping& mapping : process::mapsOf(pid)) {
        if (!mapping.deleted && isMpiSharedFile(mapping.path) &&
            (files.empty() || files.back() != mapping.path)) {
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
    ::setsid();                       // the launcher kills the agent's process group
    process::closeDescriptorsFrom(0); // nobody must wait for this process to close the job's output
    for (int waited = 0; waited < kLongestMs; waited += kStepMs) {
        if (process::hasEnded(launcher)) {
            removeLauncherFiles({}, last);
            break;
        }
        ::usleep(kStepMs * 1000);
    }
    ::_exit(0);
}

} // namespace stopline::agent
