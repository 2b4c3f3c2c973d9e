#include "gdbmi/base/process/threads.h"

#include "gdbmi/base/process/proc_files.h"

#include <algorithm>
#include <charconv>
#include <sstream>
#include <sys/syscall.h>
#include <unistd.h>

namespace stopline::process {

std::vector<pid_t> threadsOf(pid_t process) {
    return numberedEntries(folderOf(process) + "/task");
}

void signalThread(pid_t process, pid_t thread, int signal) {
    ::syscall(SYS_tgkill, process, thread, signal);
}

bool isThreadOf(pid_t process, pid_t thread) {
    return ::syscall(SYS_tgkill, process, thread, 0) == 0;
}

ThreadStatus::ThreadStatus(pid_t thread) : m_text(readWholeFile(folderOf(thread) + "/status")) {}

// The first line has the thread's name, in which the kernel escapes newlines.
std::string_view ThreadStatus::field(const std::string& name) const {
    const std::string label = '\n' + name + ':';
    const std::size_t at = m_text.find(label);
    if (at == std::string::npos) {
        return {};
    }
    std::string_view value = std::string_view(m_text).substr(at + label.size());
    value.remove_prefix(std::min(value.size(), value.find_first_not_of(" \t")));
    return value.substr(0, value.find('\n'));
}

std::optional<std::uint64_t> ThreadStatus::number(const std::string& name, int base) const {
    const std::string_view digits = field(name);
    std::uint64_t value = 0;
    if (std::from_chars(digits.data(), digits.data() + digits.size(), value, base).ec != std::errc()) {
        return std::nullopt;
    }
    return value;
}

bool ThreadStatus::lists(const std::string& mask, int signal) const {
    return (number(mask, 16).value_or(0) & signalBit(signal)) != 0;
}

bool ThreadStatus::hasEnded() const {
    const std::string_view state = field("State");
    return state.empty() || state.starts_with('Z') || state.starts_with('X');
}

pid_t ThreadStatus::tracer() const {
    return static_cast<pid_t>(number("TracerPid", 10).value_or(0));
}

std::optional<std::uint64_t> ThreadStatus::voluntarySwitches() const {
    return number("voluntary_ctxt_switches", 10);
}

pid_t tracerOf(pid_t thread) {
    return ThreadStatus(thread).tracer();
}

ThreadWait ThreadWait::of(pid_t thread) {
    return parse(readWholeFile(folderOf(thread) + "/syscall"));
}

// The line is "running", or "-1 SP PC", or the number of a call, its six arguments, SP and PC.
ThreadWait ThreadWait::parse(const std::string& line) {
    if (line.starts_with("running")) {
        return {.state = State::Running};
    }
    std::istringstream words(line);
    ThreadWait wait{.state = State::Waiting};
    words >> wait.call >> std::hex;
    if (wait.call >= 0) {
        for (std::uint64_t& argument : wait.arguments) {
            words >> argument;
        }
    }
    return words >> wait.sp >> wait.pc ? wait : ThreadWait();
}

bool ThreadWait::isTimedFutexWait() const {
    constexpr std::size_t kTimeout = 3; // after the word, the operation and the value
    return call == SYS_futex && arguments[kTimeout] != 0;
}

std::string waitChannelOf(pid_t thread) {
    return readWholeFile(folderOf(thread) + "/wchan");
}

SchedulerTimes SchedulerTimes::of(pid_t thread) {
    SchedulerTimes times;
    std::istringstream(readWholeFile(folderOf(thread) + "/schedstat")) >> times.runNs >> times.queuedNs;
    return times;
}

} // namespace stopline::process
