#include "replay/agent/live/rank_rescue.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/processor/registers.h"
#include "replay/agent/live/leftover_breakpoints.h"
#include "replay/agent/live/traced_thread.h"
#include "replay/protocol/host/agent_hold.h"
#include "tracelib/format/control/timeout_report.h"
#include "tracelib/format/process_stat.h"

#include <algorithm>
#include <array>
#include <csignal>
#include <elf.h>
#include <filesystem>
#include <fstream>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <vector>

namespace stopline::agent {
namespace {

constexpr int kSyscallStop = SIGTRAP | 0x80;

bool becomesTrue(const auto& condition) {
    constexpr std::int64_t kPatienceNs = 10'000'000'000;
    constexpr useconds_t kLookUs = 500;
    const std::int64_t end = monotonicNs() + kPatienceNs;
    while (!condition()) {
        if (monotonicNs() > end) {
            trace::reportTimeout("a rank that has lost its gdb");
            return false;
        }
        ::usleep(kLookUs);
    }
    return true;
}

/// The state letter of each thread that has not ended.
std::map<pid_t, char> threadStates(pid_t pid) {
    std::map<pid_t, char> states;
    std::error_code error;
    std::filesystem::directory_iterator it("/proc/" + std::to_string(pid) + "/task", error);
    for (; it != std::filesystem::directory_iterator(); it.increment(error)) {
        if (const trace::ProcessStat stat = trace::statInFolder(it->path()); !stat.hasEnded()) {
            states[std::stoi(it->path().filename())] = stat.state();
        }
    }
    return states;
}

std::uint64_t entryPointOf(pid_t pid) {
    std::ifstream file("/proc/" + std::to_string(pid) + "/auxv");
    for (Elf64_auxv_t entry{}; file.read(reinterpret_cast<char*>(&entry), sizeof entry);) {
        if (entry.a_type == AT_ENTRY) {
            return entry.a_un.a_val;
        }
    }
    return 0;
}

/// A thread of a process that SIGSTOP has stopped. It stops again when it is let go.
class SeizedThread : public TracedThread {
  public:
    explicit SeizedThread(pid_t thread)
        : TracedThread(thread), m_thread(thread),
          m_held(::ptrace(PTRACE_SEIZE, thread, nullptr, long{PTRACE_O_TRACESYSGOOD}) == 0 &&
                 awaitStop() != 0) {}
    ~SeizedThread() { ::ptrace(PTRACE_DETACH, m_thread, nullptr, nullptr); }
    SeizedThread(const SeizedThread&) = delete;
    SeizedThread& operator=(const SeizedThread&) = delete;

    [[nodiscard]] bool repair(const RemovedBreakpoints& breakpoints) {
        bool atBreakpoint = false;
        if (!m_held || !leaveTrapHandler(atBreakpoint) || !dropPendingTrap(atBreakpoint)) {
            return false;
        }
        processor::Registers now = registers();
        processor::endDebugging(m_thread, now);
        // gdb may also have died between seeing a trap and setting the thread back.
        const auto before = breakpoints.originals.find(now.pc() - processor::kTrapDistance);
        if (before != breakpoints.originals.end() &&
            (atBreakpoint || (now.systemCall() < 0 && !processor::isShortInstruction(before->second)))) {
            now.setPc(before->first);
        }
        return setRegisters(now);
    }

  private:
    /// Runs up to a stop of this kind. Pending SIGSTOPs come first and are dropped.
    [[nodiscard]] bool runUntil(int wanted) const {
        while (::ptrace(PTRACE_SYSCALL, m_thread, nullptr, nullptr) == 0) {
            const int stop = awaitStop();
            if (stop == wanted || (stop & 0xff) != SIGSTOP) {
                return stop == wanted;
            }
        }
        return false;
    }

    /// A trap that gdb had not collected has become a SIGTRAP, and the thread stands at the first instruction
    /// of its handler. This returns from the handler without running it.
    [[nodiscard]] bool leaveTrapHandler(bool& atBreakpoint) const {
        processor::Registers now = registers();
        const std::optional<bool> byBreakpoint = processor::returnFromTrapHandler(m_thread, now);
        if (!byBreakpoint) {
            return true;
        }
        atBreakpoint = *byBreakpoint;
        const std::uint64_t all = ~std::uint64_t{0}; // rt_sigreturn restores the mask
        return setRegisters(now) && ::ptrace(PTRACE_SETSIGMASK, m_thread, sizeof all, &all) == 0 &&
               runUntil(kSyscallStop) && runUntil(kSyscallStop);
    }

    /// The stop has come between a trap and the delivery of its SIGTRAP.
    [[nodiscard]] bool dropPendingTrap(bool& atBreakpoint) const {
        std::array<siginfo_t, 8> pending{};
        const __ptrace_peeksiginfo_args range{0, 0, static_cast<std::int32_t>(pending.size())};
        ::ptrace(PTRACE_PEEKSIGINFO, m_thread, &range, pending.data());
        const auto trap = std::ranges::find_if(
            pending, [](const siginfo_t& one) { return one.si_signo == SIGTRAP && one.si_code > 0; });
        if (trap == pending.end()) {
            return true;
        }
        atBreakpoint = trap->si_code == SI_KERNEL;
        return runUntil(SIGTRAP);
    }

    pid_t m_thread;
    bool m_held;
};

} // namespace

void stopAllThreads(pid_t pid) {
    for (const auto& [thread, state] : threadStates(pid)) {
        ::syscall(SYS_tgkill, pid, thread, SIGSTOP);
    }
}

std::string rescueFromDeadGdb(pid_t pid, bool wasRunning) {
    constexpr std::uint64_t kScratchBytes = 48;
    std::map<pid_t, char> threads;
    const auto allStopped = [&] {
        threads = threadStates(pid);
        return std::ranges::all_of(threads, [](const auto& thread) { return thread.second == 'T'; });
    };
    ::kill(pid, SIGSTOP); // in case gdb was not watched, or has detached
    if (!becomesTrue(allStopped) || threads.empty()) {
        return threads.empty() ? "it has died too" : "it could not be stopped";
    }
    const RemovedBreakpoints breakpoints = removeLeftoverBreakpoints(pid);
    STOPLINE_LOG("has removed ", breakpoints.originals.size(), " breakpoints of a dead gdb from ", pid);
    if (wasRunning && !breakpoints.uncheckedFile.empty()) {
        return "gdb's breakpoints could not be removed, because " + breakpoints.uncheckedFile +
               " cannot be read";
    }
    const std::uint64_t entry = entryPointOf(pid);
    for (const auto& [thread, state] : threads) {
        SeizedThread seized(thread);
        if (!seized.repair(breakpoints)) {
            return "its thread " + std::to_string(thread) + " could not be repaired";
        }
        // Newer gdbs step over a breakpoint by running a copy of the instruction at the entry point.
        if (seized.registers().pc() - entry < kScratchBytes) {
            return "gdb was stepping over a breakpoint";
        }
    }
    return becomesTrue(allStopped) ? "" : "it could not be stopped";
}

} // namespace stopline::agent
