#include "gdbmi/base/process/process_census.h"

#include "tracelib/format/process_stat.h"

#include <filesystem>
#include <fstream>
#include <iterator>
#include <sys/stat.h>
#include <unistd.h>

namespace stopline::agent {

namespace {

std::string procEntry(pid_t pid, const char* name) {
    return "/proc/" + std::to_string(pid) + "/" + name;
}

std::vector<pid_t> numberedEntriesOf(const std::string& directory) {
    std::vector<pid_t> numbers;
    std::error_code error;
    for (std::filesystem::directory_iterator entry(directory, error), last; entry != last;
         entry.increment(error)) {
        if (const long number = std::strtol(entry->path().filename().c_str(), nullptr, 10); number > 0) {
            numbers.push_back(static_cast<pid_t>(number));
        }
    }
    return numbers;
}

/// The directory has a link for each thread, and two more.
std::uint64_t threadsIn(const struct stat& taskDirectory) {
    return std::max<std::uint64_t>(taskDirectory.st_nlink, 2) - 2;
}

} // namespace

ProcessUse ProcessUse::of(pid_t pid) {
    static const auto page = static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
    std::uint64_t size = 0;
    std::uint64_t resident = 0;
    std::uint64_t shared = 0;
    std::ifstream(procEntry(pid, "statm")) >> size >> resident >> shared;
    struct stat status {};
    ::stat(procEntry(pid, "task").c_str(), &status);
    return {resident * page, (resident - std::min(shared, resident)) * page, threadsIn(status)};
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

std::vector<pid_t> childrenOf(pid_t pid) {
    static const bool kernelListsChildren = ::access("/proc/thread-self/children", R_OK) == 0;
    std::vector<pid_t> children;
    if (!kernelListsChildren) {
        children = numberedEntriesOf("/proc");
        std::erase_if(children, [pid](pid_t other) { return trace::statOfProcess(other).parent() != pid; });
        return children;
    }
    for (const pid_t thread : numberedEntriesOf(procEntry(pid, "task"))) {
        std::ifstream list(procEntry(pid, "task/") + std::to_string(thread) + "/children");
        children.insert(children.end(), std::istream_iterator<pid_t>(list), {});
    }
    return children;
}

bool isCopyOfRank(pid_t pid) {
    constexpr unsigned kForkedWithoutExec = 0x40;
    constexpr int kExpendable = 1000;
    int adjustment = 0;
    std::ifstream(procEntry(pid, "oom_score_adj")) >> adjustment;
    return adjustment == kExpendable &&
           (trace::statOfProcess(pid).numberOrZero(trace::StatField::Flags) & kForkedWithoutExec) != 0;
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

std::uint64_t tasksOfUser() {
    std::uint64_t tasks = 0;
    for (const pid_t pid : numberedEntriesOf("/proc")) {
        if (struct stat status{};
            ::stat(procEntry(pid, "task").c_str(), &status) == 0 && status.st_uid == ::getuid()) {
            tasks += threadsIn(status);
        }
    }
    return tasks;
}

} // namespace stopline::agent
