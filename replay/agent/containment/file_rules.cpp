#include "replay/agent/containment/file_rules.h"

#include "gdbmi/base/process/proc_files.h"
#include "replay/agent/containment/job_processes.h"

#include <algorithm>
#include <cstdlib>
#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

namespace stopline::containment {

namespace {

using State = FileTarget::State;

/// Devices that keep no data, and those of MPI's transports and of GPUs.
bool isHarmlessDevice(const FileTarget& file) {
    constexpr std::string_view kPrefixes[] = {"/dev/null",    "/dev/zero", "/dev/full",        "/dev/random",
                                              "/dev/urandom", "/dev/ptmx", "/dev/pts/",        "/dev/nvidia",
                                              "/dev/dri/",    "/dev/kfd",  "/dev/infiniband/", "/dev/hfi1",
                                              "/dev/knem",    "/dev/xpmem"};
    const auto matches = [&file](std::string_view prefix) { return file.path.native().starts_with(prefix); };
    return S_ISCHR(file.mode) && (file.path == "/dev/tty" || std::ranges::any_of(kPrefixes, matches));
}

bool isInOwnProcFolder(const FileTarget& file) {
    const pid_t process = process::processOfPath(file.path);
    return process > 0 && JobProcesses::includes(process);
}

std::string objectionTo(const std::string& action, const FileTarget& file) {
    return action + ' ' + (file.path.empty() ? "a file" : file.path.native());
}

} // namespace

FileRules::FileRules(std::vector<std::filesystem::path> privateFolders, std::filesystem::path temporaryFolder)
    : m_privateFolders(std::move(privateFolders)), m_temporaryFolder(std::move(temporaryFolder)) {}

bool FileRules::isPrivate(const FileTarget& file) const {
    const auto holdsFile = [&file](const std::filesystem::path& folder) { return file.isWithin(folder); };
    return file.state != State::Unknown && (std::ranges::any_of(m_privateFolders, holdsFile) ||
                                            m_temporaryFiles.contains(file.path) || isInOwnProcFolder(file));
}

Objection FileRules::checkOpen(const FileTarget& file, int flags) {
    if ((flags & O_PATH) != 0 || (flags & O_TMPFILE) == O_TMPFILE || isHarmlessDevice(file)) {
        return std::nullopt;
    }
    const bool creates = (flags & O_CREAT) != 0;
    const bool onlyCreates = creates && (flags & O_EXCL) != 0;
    const std::filesystem::path folder = file.path.parent_path();
    if (onlyCreates && file.state == State::Absent && (folder == m_temporaryFolder || folder == "/tmp")) {
        m_temporaryFiles.insert(file.path); // as by mkstemp()
    }
    if (onlyCreates || (creates && file.state != State::Exists)) {
        return checkCreation(file);
    }
    if ((flags & O_ACCMODE) != O_RDONLY || (flags & O_TRUNC) != 0) {
        return checkChange(file, "write to");
    }
    const bool takesDataAway = S_ISFIFO(file.mode) || S_ISCHR(file.mode);
    return takesDataAway ? checkChange(file, "read from") : std::nullopt;
}

Objection FileRules::checkCreation(const FileTarget& file) {
    if (file.state == State::Absent && file.path.parent_path() == "/dev/shm") {
        m_temporaryFiles.insert(file.path);
    }
    if (file.state == State::Exists || file.state == State::Unreachable || isPrivate(file)) {
        return std::nullopt;
    }
    return objectionTo("create", file);
}

Objection FileRules::checkChange(const FileTarget& file, const std::string& action) const {
    if (file.state == State::Absent || file.state == State::Unreachable || isPrivate(file)) {
        return std::nullopt;
    }
    return objectionTo(action, file);
}

Objection FileRules::checkNewName(const FileTarget& from, const FileTarget& to) {
    if (Objection objection = checkChange(from, "rename or link")) {
        return objection;
    }
    return to.state == State::Exists ? checkChange(to, "replace") : checkCreation(to);
}

/// Some requests change a file's flags through a descriptor that is only open for reading.
Objection FileRules::checkIoctl(const FileTarget& file, std::uint32_t request) const {
    const bool isAboutDescriptor = _IOC_TYPE(request) == _IOC_TYPE(TCGETS);
    if (isAboutDescriptor || _IOC_DIR(request) == _IOC_READ || isHarmlessDevice(file)) {
        return std::nullopt;
    }
    return checkChange(file, "change the attributes of");
}

void FileRules::removeTemporaryFiles() const {
    for (const std::filesystem::path& path : m_temporaryFiles) {
        std::error_code ignored;
        std::filesystem::remove(path, ignored);
    }
}

} // namespace stopline::containment
