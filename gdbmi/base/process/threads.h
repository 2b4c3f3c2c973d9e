// What the kernel tells about the threads of any process without ptrace. The id of a main thread is the pid.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <sys/types.h>
#include <vector>

namespace stopline::process {

/// The threads in the order of their creation, which is also the order in which gdb attaches them. The list
/// can lack some threads while another one exits.
[[nodiscard]] std::vector<pid_t> threadsOf(pid_t process);
/// Sends a signal to one thread of the process.
void signalThread(pid_t process, pid_t thread, int signal);
[[nodiscard]] bool isThreadOf(pid_t process, pid_t thread);

/// The bit of a signal in the kernel's masks.
[[nodiscard]] constexpr std::uint64_t signalBit(int signal) {
    return std::uint64_t{1} << (signal - 1);
}

/// A snapshot of a thread's state, tracer and signals. A thread that has gone has no tracer and no signals.
class ThreadStatus {
  public:
    explicit ThreadStatus(pid_t thread);

    [[nodiscard]] bool exists() const { return !field("State").empty(); }
    /// Returns true for a zombie, and for a thread that has gone.
    [[nodiscard]] bool hasEnded() const;
    [[nodiscard]] bool isStoppedBySignal() const { return field("State").starts_with('T'); }
    [[nodiscard]] bool isStoppedByTracer() const { return field("State").starts_with('t'); }
    /// The thread that traces this one, or 0.
    [[nodiscard]] pid_t tracer() const;
    /// The count grows whenever the thread sleeps or stops again. Some kernels do not tell it.
    [[nodiscard]] std::optional<std::uint64_t> voluntarySwitches() const;

    [[nodiscard]] bool blocks(int signal) const { return lists("SigBlk", signal); }
    [[nodiscard]] bool catches(int signal) const { return lists("SigCgt", signal); }
    [[nodiscard]] bool ignores(int signal) const { return lists("SigIgn", signal); }
    [[nodiscard]] bool isPendingForThread(int signal) const { return lists("SigPnd", signal); }
    [[nodiscard]] bool isPendingForProcess(int signal) const { return lists("ShdPnd", signal); }

  private:
    [[nodiscard]] std::string_view field(const std::string& name) const;
    [[nodiscard]] std::optional<std::uint64_t> number(const std::string& name, int base) const;
    [[nodiscard]] bool lists(const std::string& mask, int signal) const;

    std::string m_text;
};

/// The thread that traces this one, or 0.
[[nodiscard]] pid_t tracerOf(pid_t thread);

/// A snapshot of the place at which a thread sleeps or is stopped.
struct ThreadWait {
    enum class State : std::uint8_t {
        Unknown, ///< The thread has gone, or the system hides its place.
        Running, ///< It runs or is runnable, so it has no place.
        Waiting,
    };
    static constexpr long kNoCall = -1;

    State state = State::Unknown;
    long call = kNoCall; ///< This is the number of the system call that the thread is in.
    std::array<std::uint64_t, 6> arguments = {};
    std::uint64_t sp = 0;
    std::uint64_t pc = 0;

    [[nodiscard]] static ThreadWait of(pid_t thread);
    /// `line` has the form of /proc/PID/syscall.
    [[nodiscard]] static ThreadWait parse(const std::string& line);

    [[nodiscard]] bool isWaiting() const { return state == State::Waiting; }
    /// Returns true if the call is futex(), and has a time limit.
    [[nodiscard]] bool isTimedFutexWait() const;
    friend bool operator==(const ThreadWait&, const ThreadWait&) = default;
};

/// The name of the kernel's function in which the thread sleeps. Some systems show it, but hide ThreadWait.
[[nodiscard]] std::string waitChannelOf(pid_t thread);

/// The scheduler's totals for a thread. They are 0 if the kernel does not count them.
struct SchedulerTimes {
    std::int64_t runNs = 0;    ///< For a running thread, it can lag by a tick of the kernel.
    std::int64_t queuedNs = 0; ///< The thread has waited this long for a processor.

    [[nodiscard]] static SchedulerTimes of(pid_t thread);
};

} // namespace stopline::process
