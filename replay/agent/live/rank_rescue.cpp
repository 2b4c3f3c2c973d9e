#include "replay/agent/live/rank_rescue.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/process/process_facts.h"
#include "gdbmi/base/process/threads.h"
#include "gdbmi/base/process/traced_thread.h"
#include "gdbmi/base/processor/registers.h"
#include "replay/agent/live/leftover_breakpoints.h"
#include "replay/protocol/host/agent_hold.h"
#include "tracelib/format/control/timeout_report.h"
#include "tracelib/format/process_stat.h"

#include <algorithm>
#include <array>
#include <csignal>
#include <elf.h>
#include <unistd.h>
#include <vector>

namespace stopline::agent {
namespace {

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
    for (const pid_t thread : process::threadsOf(pid)) {
        if (const trace::ProcessStat stat = trace::statOfThread(thread); !stat.hasEnded()) {
            states[thread] = stat.state();
        }
    }
    return states;
}

/// Traces one thread of a process that SIGSTOP has stopped, to undo what gdb has left in it. The thread stops
/// again when it is let go.
class ThreadRepair {
  public:
    explicit ThreadRepair(pid_t thread)
        : m_thread(thread), m_held(m_thread.seize({.marksSystemCalls = true}) && m_thread.awaitStop()) {}
    ~ThreadRepair() { m_thread.detach(); }
    ThreadRepair(const ThreadRepair&) = delete;
    ThreadRepair& operator=(const ThreadRepair&) = delete;

    [[nodiscard]] processor::Word pc() const { return m_thread.registers().pc(); }

    [[nodiscard]] bool repair(const RemovedBreakpoints& breakpoints) {
        bool atBreakpoint = false;
        if (!m_held || !leaveTrapHandler(atBreakpoint) || !dropPendingTrap(atBreakpoint)) {
            return false;
        }
        processor::Registers now = m_thread.registers();
        processor::endDebugging(m_thread.id(), now);
        // gdb may also have died between seeing a trap and setting the thread back.
        const auto before = breakpoints.originals.find(now.pc() - processor::kTrapDistance);
        if (before != breakpoints.originals.end() &&
            (atBreakpoint || (now.systemCall() < 0 && !processor::isShortInstruction(before->second)))) {
            now.setPc(before->first);
        }
        return bool(m_thread.setRegisters(now));
    }

  private:
    /// Runs up to a stop with this signal. Pending SIGSTOPs come first and are dropped.
    [[nodiscard]] bool runUntil(int wanted) const {
        while (m_thread.resume(process::TracedThread::Until::SystemCall)) {
            const std::optional<process::WaitStatus> stop = m_thread.awaitStop();
            if (!stop || stop->signal() != SIGSTOP) {
                return stop == process::WaitStatus::ofStop(wanted);
            }
        }
        return false;
    }

    /// A trap that gdb had not collected has become a SIGTRAP, and the thread stands at the first instruction
    /// of its handler. This returns from the handler without running it.
    [[nodiscard]] bool leaveTrapHandler(bool& atBreakpoint) const {
        processor::Registers now = m_thread.registers();
        const std::optional<bool> byBreakpoint = processor::returnFromTrapHandler(m_thread.id(), now);
        if (!byBreakpoint) {
            return true;
        }
        atBreakpoint = *byBreakpoint;
        const std::uint64_t all = ~std::uint64_t{0}; // rt_sigreturn restores the mask
        return m_thread.setRegisters(now) && m_thread.setBlockedSignals(all) &&
               runUntil(process::WaitStatus::kSystemCallSignal) &&
               runUntil(process::WaitStatus::kSystemCallSignal);
    }

    /// The stop has come between a trap and the delivery of its SIGTRAP.
    [[nodiscard]] bool dropPendingTrap(bool& atBreakpoint) const {
        std::array<siginfo_t, 8> pending{};
        m_thread.readPendingSignals(pending);
        const auto trap = std::ranges::find_if(
            pending, [](const siginfo_t& one) { return one.si_signo == SIGTRAP && one.si_code > 0; });
        if (trap == pending.end()) {
            return true;
        }
        atBreakpoint = trap->si_code == SI_KERNEL;
        return runUntil(SIGTRAP);
    }

    process::TracedThread m_thread;
    bool m_held;
};

} // namespace

void stopAllThreads(pid_t pid) {
    for (const auto& [thread, state] : threadStates(pid)) {
        process::signalThread(pid, thread, SIGSTOP);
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
    const std::uint64_t entry = process::auxiliaryValue(process::auxiliaryVectorOf(pid), AT_ENTRY);
    for (const auto& [thread, state] : threads) {
        ThreadRepair seized(thread);
        if (!seized.repair(breakpoints)) {
            return "its thread " + std::to_string(thread) + " could not be repaired";
        }
        // Newer gdbs step over a breakpoint by running a copy of the instruction at the entry point.
        if (seized.pc() - entry < kScratchBytes) {
            return "gdb was stepping over a breakpoint";
        }
    }
    return becomesTrue(allStopped) ? "" : "it could not be stopped";
}

} // namespace stopline::agent
