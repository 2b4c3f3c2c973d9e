#include "gdbmi/base/process/descriptors.h"

#include "gdbmi/base/process/proc_files.h"

#include <charconv>
#include <cstring>
#include <dirent.h>
#include <fcntl.h>
#include <sstream>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace stopline::process {

namespace {

constexpr const char* kOwnDescriptorFolder = "/proc/self/fd";

} // namespace

std::vector<int> descriptorsOf(pid_t pid) {
    return numberedEntries(folderOf(pid) + "/fd");
}

std::vector<int> ownDescriptors() {
    return numberedEntries(kOwnDescriptorFolder);
}

std::string descriptorLink(pid_t pid, int descriptor) {
    return folderOf(pid) + "/fd/" + std::to_string(descriptor);
}

std::string ownDescriptorLink(int descriptor) {
    return kOwnDescriptorFolder + ('/' + std::to_string(descriptor));
}

std::string descriptorPath(int descriptor) {
    // Extra slashes mean nothing in a path, but keep its length.
    constexpr std::size_t kPidWidth = 10;
    std::string pid = std::to_string(::getpid());
    pid.insert(0, kPidWidth - pid.size(), '/');
    return "/proc/" + pid + "/fd/" + std::to_string(descriptor);
}

std::string descriptorTarget(pid_t pid, int descriptor) {
    return linkTarget(descriptorLink(pid, descriptor));
}

std::optional<DescriptorState> descriptorState(pid_t pid, int descriptor) {
    std::istringstream info(readWholeFile(folderOf(pid) + "/fdinfo/" + std::to_string(descriptor)));
    DescriptorState state;
    if (std::string name; info >> name >> state.offset >> name >> std::oct >> state.flags) {
        return state;
    }
    return std::nullopt;
}

std::string heldFileOf(pid_t pid, const std::string& path) {
    const std::string deleted = path + " (deleted)";
    for (const int descriptor : descriptorsOf(pid)) {
        if (descriptorTarget(pid, descriptor) == deleted) {
            return descriptorLink(pid, descriptor);
        }
    }
    return linkTarget(programLink(pid)) == deleted ? programLink(pid) : std::string();
}

bool ownOutputsShareFile() {
    struct stat output {};
    struct stat errors {};
    return ::fstat(STDOUT_FILENO, &output) == 0 && ::fstat(STDERR_FILENO, &errors) == 0 &&
           output.st_dev == errors.st_dev && output.st_ino == errors.st_ino;
}

void closeDescriptorsFrom(int first) {
    constexpr long kCloseRange = 436; // on all architectures; older kernel headers lack it
    if (::syscall(kCloseRange, first, ~0U, 0) == 0) {
        return;
    }
    // Linux lacks that call before 5.9. opendir() would allocate.
    const int listing = ::open(kOwnDescriptorFolder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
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

} // namespace stopline::process
