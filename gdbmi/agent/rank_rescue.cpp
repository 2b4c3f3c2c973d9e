#include "gdbmi/agent/rank_rescue.h"

#include "gdbmi/agent/leftover_breakpoints.h"
#include "gdbmi/diagnostics/debug_log.h"
#include "gdbmi/host/agent_hold.h"

#include <algorithm>
#include <array>
#include <csignal>
#include <cstddef>
#include <elf.h>
#include <filesystem>
#include <fstream>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/user.h>
#include <sys/wait.h>
#include <ucontext.h>
#include <unistd.h>
#include <vector>

namespace stopline::agent {
namespace {

constexpr std::uint64_t kTrapFlag = 0x100;
constexpr int kSyscallStop = SIGTRAP | 0x80;

bool becomesTrue(const auto& condition) {
    constexpr std::int64_t kPatienceNs = 10'000'000'000;
    constexpr useconds_t kLookUs = 500;
    const std::int64_t end = monotonicNs() + kPatienceNs;
    while (!condition()) {
        if (monotonicNs() > end) {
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
        std::string stat;
        std::getline(std::ifstream(it->path() / "stat"), stat, '\0');
        const std::size_t name = stat.rfind(") ");
        if (const char state = name != std::string::npos ? stat[name + 2] : 'X';
            state != 'Z' && state != 'X') {
            states[std::stoi(it->path().filename())] = state;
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

/// push, pop, nop, xchg, the sign extensions, ret and leave.
bool isWholeInstruction(std::uint8_t byte) {
    return (byte >= 0x50 && byte <= 0x5f) || (byte >= 0x90 && byte <= 0x99) || byte == 0xc3 || byte == 0xc9;
}

/// A thread of a process that SIGSTOP has stopped. It stops again when it is let go.
class SeizedThread {
  public:
    explicit SeizedThread(pid_t thread)
        : m_thread(thread),
          m_held(::ptrace(PTRACE_SEIZE, thread, nullptr, long{PTRACE_O_TRACESYSGOOD}) == 0 &&
                 awaitStop() != 0) {}
    ~SeizedThread() { ::ptrace(PTRACE_DETACH, m_thread, nullptr, nullptr); }
    SeizedThread(const SeizedThread&) = delete;
    SeizedThread& operator=(const SeizedThread&) = delete;

    [[nodiscard]] bool repair(const RemovedBreakpoints& breakpoints) {
        constexpr std::size_t kDebugControl = offsetof(user, u_debugreg) + 7 * sizeof(long);
        if (!m_held) {
            return false;
        }
        ::ptrace(PTRACE_POKEUSER, m_thread, kDebugControl, nullptr);
        bool atInt3 = false;
        if (!leaveTrapHandler(atInt3) || !dropPendingTrap(atInt3)) {
            return false;
        }
        user_regs_struct now = registers();
        // gdb may also have died between seeing a trap and setting the thread back.
        const auto before = breakpoints.originals.find(now.rip - 1);
        const bool inSyscall = static_cast<std::int64_t>(now.orig_rax) >= 0;
        if (before != breakpoints.originals.end() &&
            (atInt3 || (!inSyscall && !isWholeInstruction(before->second)))) {
            --now.rip;
        }
        now.eflags &= ~kTrapFlag;
        return ::ptrace(PTRACE_SETREGS, m_thread, nullptr, &now) == 0;
    }

    [[nodiscard]] user_regs_struct registers() const {
        user_regs_struct now{};
        ::ptrace(PTRACE_GETREGS, m_thread, nullptr, &now);
        return now;
    }

  private:
    /// The stop's signal and event, or 0 if the thread has ended. An exit is left to the agent's loop.
    [[nodiscard]] int awaitStop() const {
        siginfo_t info{};
        const auto id = static_cast<id_t>(m_thread);
        const bool stopped = becomesTrue(
            [&] { return ::waitid(P_PID, id, &info, WSTOPPED | WNOHANG | __WALL) != 0 || info.si_pid != 0; });
        return stopped && info.si_pid != 0 ? info.si_status : 0;
    }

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
    [[nodiscard]] bool leaveTrapHandler(bool& atInt3) const {
        constexpr std::uint64_t kKernelContextBytes =
            offsetof(ucontext_t, uc_sigmask) + sizeof(std::uint64_t);
        constexpr long kInt3Trap = 3;
        user_regs_struct now = registers();
        const std::uint64_t context = now.rsp + sizeof(std::uint64_t);
        if (now.rdi != SIGTRAP || now.rax != 0 || now.rdx != context ||
            now.rsi != context + kKernelContextBytes) {
            return true;
        }
        const std::uint64_t trap =
            context + offsetof(ucontext_t, uc_mcontext.gregs) + REG_TRAPNO * sizeof(greg_t);
        atInt3 = ::ptrace(PTRACE_PEEKDATA, m_thread, trap, nullptr) == kInt3Trap;
        now.rip = static_cast<std::uint64_t>(::ptrace(PTRACE_PEEKDATA, m_thread, now.rsp, nullptr));
        now.rsp = context;
        const std::uint64_t all = ~std::uint64_t{0}; // rt_sigreturn restores the mask
        return ::ptrace(PTRACE_SETREGS, m_thread, nullptr, &now) == 0 &&
               ::ptrace(PTRACE_SETSIGMASK, m_thread, sizeof all, &all) == 0 && runUntil(kSyscallStop) &&
               runUntil(kSyscallStop);
    }

    /// The stop has come between a trap and the delivery of its SIGTRAP.
    [[nodiscard]] bool dropPendingTrap(bool& atInt3) const {
        std::array<siginfo_t, 8> pending{};
        const __ptrace_peeksiginfo_args range{0, 0, static_cast<std::int32_t>(pending.size())};
        ::ptrace(PTRACE_PEEKSIGINFO, m_thread, &range, pending.data());
        const auto trap = std::ranges::find_if(
            pending, [](const siginfo_t& one) { return one.si_signo == SIGTRAP && one.si_code > 0; });
        if (trap == pending.end()) {
            return true;
        }
        atInt3 = trap->si_code == SI_KERNEL;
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
        if (seized.registers().rip - entry < kScratchBytes) {
            return "gdb was stepping over a breakpoint";
        }
    }
    return becomesTrue(allStopped) ? "" : "it could not be stopped";
}

} // namespace stopline::agent
