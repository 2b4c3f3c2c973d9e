#include "gdbmi/base/process/process_use.h"

#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/base/process/process_tree.h"

#include <algorithm>
#include <fstream>
#include <sys/stat.h>
#include <unistd.h>

namespace stopline::process {

namespace {

/// The directory has a link for each thread, and two more.
std::uint64_t threadsIn(const struct stat& taskDirectory) {
    return std::max<std::uint64_t>(taskDirectory.st_nlink, 2) - 2;
}

} // namespace

MemorySizes MemorySizes::of(pid_t pid) {
    static const auto page = static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
    MemorySizes pages;
    std::uint64_t unused = 0;
    std::ifstream(folderOf(pid) + "/statm") >> unused >> pages.resident >> pages.shared >> unused >> unused >>
        pages.data;
    return {.resident = pages.resident * page, .shared = pages.shared * page, .data = pages.data * page};
}

ProcessUse ProcessUse::of(pid_t pid) {
    const MemorySizes sizes = MemorySizes::of(pid);
    struct stat status {};
    ::stat((folderOf(pid) + "/task").c_str(), &status);
    return {.residentBytes = sizes.resident,
            .privateBytes = sizes.resident - std::min(sizes.shared, sizes.resident),
            .tasks = threadsIn(status)};
}

ProcessUse ProcessUse::ofTree(pid_t pid, pid_t except) {
    if (pid == except) {
        return {};
    }
    ProcessUse use = of(pid);
    for (const pid_t child : childrenOf(pid)) {
        use += ofTree(child, except);
    }
    return use;
}

ProcessUse& ProcessUse::operator+=(const ProcessUse& other) {
    residentBytes += other.residentBytes;
    privateBytes += other.privateBytes;
    tasks += other.tasks;
    return *this;
}

std::uint64_t tasksOfUser() {
    std::uint64_t tasks = 0;
    for (const pid_t pid : allProcesses()) {
        if (struct stat status{};
            ::stat((folderOf(pid) + "/task").c_str(), &status) == 0 && status.st_uid == ::getuid()) {
            tasks += threadsIn(status);
        }
    }
    return tasks;
}

} // namespace stopline::process
