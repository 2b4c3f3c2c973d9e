#include "replay/agent/live/rank_tracer.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/process/process_facts.h"
#include "gdbmi/base/process/process_maps.h"
#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/base/process/runtime_files.h"
#include "gdbmi/base/process/threads.h"
#include "gdbmi/base/process/traced_thread.h"
#include "gdbmi/base/processor/interrupted_wait.h"
#include "gdbmi/base/processor/thread_breakpoint.h"
#include "replay/agent/images/loader_names.h"
#include "tracelib/format/control/checkpoint_control.h"

#include <array>
#include <csignal>
#include <utility>

namespace stopline::agent {

namespace {

/// The signals that GdbSession passes without a stop, and those of job control.
bool passesUnseen(int signal) {
    constexpr int kFirstRealTime = 32;
    constexpr std::array kPassed{SIGUSR1, SIGUSR2,  SIGCHLD, SIGALRM, SIGVTALRM, SIGPROF, SIGURG,
                                 SIGIO,   SIGWINCH, SIGCONT, SIGTSTP, SIGTTIN,   SIGTTOU};
    return signal >= kFirstRealTime || std::ranges::count(kPassed, signal) != 0;
}

void toggleMember(std::set<pid_t>& tasks, pid_t task) {
    if (tasks.erase(task) == 0) {
        tasks.insert(task);
    }
}

/// Only the seeker can tell from the stack whether the thread really is in a wrapper.
bool mayBeInWrapper(pid_t thread, const processor::Registers& now) {
    if (!processor::kHasSeeker) {
        return false;
    }
    // The handler of this signal may wait for the other threads while it takes a checkpoint.
    const bool mayBeInHandler =
        (process::TracedThread(thread).blockedSignals() & process::signalBit(trace::kCheckpointSignal)) != 0;
    if (processor::showsInterruptedWait(now.inDwarfOrder()[processor::kResult]) && !mayBeInHandler) {
        return false;
    }
    return std::ranges::any_of(process::mapsOf(thread), [pc = now.pc()](const process::Mapping& one) {
        return one.begin <= pc && pc < one.end &&
               (one.path == "[vdso]" || process::isLibcFile(one.path) || process::isPreloadedFile(one.path));
    });
}

} // namespace

void RankTracer::seize(pid_t process, std::uint64_t stopFunction) {
    STOPLINE_ASSERT(m_process == 0, "a rank is seized once");
    constexpr process::TraceOptions kOptions{.clones = true, .forks = true, .execs = true, .exits = true};
    for (const pid_t thread : process::seizeAllThreads(process, kOptions)) {
        m_threads[thread] = {};
    }
    if (m_threads.empty()) {
        release();
        return;
    }
    m_process = process;
    watchStopFunction(stopFunction);
    stopAll(m_breakpoint != 0 ? Kind::Seized : Kind::Released, process);
}

void RankTracer::watchStopFunction(std::uint64_t address) {
    if (m_process != 0 && m_breakpoint == 0) {
        const process::ProcessMemory memory(m_process);
        m_original = memory.read(address, processor::kBreakpoint.size());
        m_breakpoint = memory.write(address, processor::kBreakpoint) ? address : 0;
    }
}

void RankTracer::setBreakpoint(pid_t task, bool inserted) const {
    if (m_breakpoint != 0) { // it fails only if the task has ended
        std::ignore =
            process::ProcessMemory(task).write(m_breakpoint, inserted ? processor::kBreakpoint : m_original);
    }
}

bool RankTracer::isBehindBreakpoint(pid_t thread) const {
    return m_breakpoint != 0 &&
           process::TracedThread(thread).registers().pc() == m_breakpoint + processor::kTrapDistance;
}

bool RankTracer::isAtDestination(pid_t thread) const {
    return m_destination && m_destination->thread == thread &&
           process::TracedThread(thread).registers().pc() == m_destination->address;
}

void RankTracer::pause(pid_t thread) {
    if (m_state == State::Running) {
        stopAll(Kind::Paused, thread);
    }
}

void RankTracer::resume() {
    if (m_state != State::Stopped) {
        return;
    }
    m_state = State::Running;
    for (auto& [id, thread] : m_threads) {
        process::TracedThread(id).resume(process::TracedThread::Until::Signal,
                                         std::exchange(thread, {}).signal);
    }
}

void RankTracer::runTo(std::uint64_t address) {
    if (m_state != State::Stopped) {
        return;
    }
    if (processor::setThreadBreakpoint(m_reported, address)) {
        m_destination = {.thread = m_reported, .address = address};
        resume();
    } else {
        stopAll(Kind::Paused, m_reported);
        reportIfStopped();
    }
}

void RankTracer::release() {
    stopAll(Kind::Released, 0);
    reportIfStopped();
}

std::optional<processor::Registers> RankTracer::registers() const {
    return m_state == State::Stopped && m_threads.contains(m_reported)
               ? std::optional(process::TracedThread(m_reported).registers())
               : std::nullopt;
}

void RankTracer::notice(pid_t task, int status) {
    const process::WaitStatus stop(status);
    if (!stop.isStop()) {
        m_threads.erase(task);
        m_halfBorn.erase(task);
    } else if (stop.event() == process::WaitStatus::Event::Exit) {
        if (m_threads.erase(task) != 0 && task == m_process) {
            m_report({.kind = Kind::Exiting, .libraries = changedLibraries(task)});
        }
        m_halfBorn.erase(task);
        // A wrapper script collects the status of its child, unless the agent is told first.
        if (task == m_process) {
            process::TracedThread(task).resume();
        } else {
            process::TracedThread(task).detach();
        }
    } else if (m_threads.contains(task) || stop.event() == process::WaitStatus::Event::Exec) {
        onStop(task, stop);
    } else {
        onBirth(task);
    }
    reportIfStopped();
}

void RankTracer::onBirth(pid_t task) {
    toggleMember(m_halfBorn, task);
    if (process::isThreadOf(m_process, task)) {
        onStop(task, process::WaitStatus::ofInterrupt());
        return;
    }
    setBreakpoint(task, false);
    setBreakpoint(m_process, true); // the two may share their memory
    process::TracedThread(task).detach();
}

void RankTracer::onStop(pid_t thread, process::WaitStatus stop) {
    const process::TracedThread traced(thread);
    if (stop.event() == process::WaitStatus::Event::Stop &&
        (isBehindBreakpoint(thread) || (isAtDestination(thread) && !stop.isGroupStop()))) {
        traced.resume(); // the interrupt has overtaken the trap, which comes next
        return;
    }
    if (stop.isGroupStop() && m_state == State::Running) {
        traced.stayInGroupStop(); // job control has stopped it until SIGCONT
        return;
    }
    m_threads[thread] = {true};
    if (stop.event() == process::WaitStatus::Event::Clone ||
        stop.event() == process::WaitStatus::Event::Fork) {
        const pid_t child = traced.newTask();
        // A short-lived one may have come and gone.
        if (m_halfBorn.erase(child) == 0 && process::tracerOf(child) == ::getpid()) {
            m_halfBorn.insert(child);
        }
    } else if (stop.event() == process::WaitStatus::Event::Exec) {
        m_threads = {{thread, {true}}};
        m_halfBorn.clear();
        m_breakpoint = 0;
        stopAll(Kind::Exec, thread);
    } else if (stop.event() == process::WaitStatus::Event::None) {
        onSignal(thread, stop.signal());
    }
    if (m_state == State::Running) {
        traced.resume(process::TracedThread::Until::Signal, std::exchange(m_threads[thread], {}).signal);
    }
}

void RankTracer::onSignal(pid_t thread, int signal) {
    if (signal == SIGTRAP && isBehindBreakpoint(thread)) {
        // If another stop wins, the thread hits the breakpoint again later.
        processor::Registers registers = process::TracedThread(thread).registers();
        registers.setPc(m_breakpoint);
        process::TracedThread(thread).setRegisters(registers);
        stopAll(Kind::StopFunction, thread);
    } else if (signal == SIGSTOP || (signal == SIGTRAP && isAtDestination(thread))) {
        stopAll(Kind::Paused, thread);
    } else {
        m_threads[thread].signal = signal;
        if (!passesUnseen(signal)) {
            stopAll(Kind::Signal, thread);
        }
    }
}

void RankTracer::stopAll(Kind reason, pid_t thread) {
    if (m_state != State::Stopping || reason > m_reason) {
        m_reason = reason;
        m_reported = thread;
    }
    if (std::exchange(m_state, State::Stopping) == State::Running) {
        for (const auto& [id, one] : m_threads) {
            if (!one.stopped) {
                process::TracedThread(id).interrupt();
            }
        }
    }
}

void RankTracer::reportIfStopped() {
    if (m_state != State::Stopping || (!m_halfBorn.empty() && !m_threads.empty()) ||
        !std::ranges::all_of(m_threads, [](const auto& one) { return one.second.stopped; })) {
        return;
    }
    m_state = State::Stopped;
    if (const auto destination = std::exchange(m_destination, {})) {
        std::ignore = processor::setThreadBreakpoint(destination->thread, 0); // the thread may have ended
    }
    STOPLINE_LOG("has stopped ", m_threads.size(), " threads for reason ", m_reason);
    if (m_reason == Kind::Released) {
        detach();
        return;
    }
    std::vector<pid_t> order = process::threadsOf(m_process);
    if (!m_threads.contains(m_reported)) {
        const auto first = std::ranges::find_if(order, [this](pid_t one) { return m_threads.contains(one); });
        if (first == order.end()) {
            return; // the rank is ending
        }
        m_reported = *first;
    } else if (m_reason == Kind::StopFunction) {
        setBreakpoint(m_reported, false);
        process::TracedThread(m_reported).stepOut();
        setBreakpoint(m_reported, true);
    }
    const processor::Registers now = process::TracedThread(m_reported).registers();
    m_report({m_reason, int(std::ranges::find(order, m_reported) - order.begin()) + 1, now.pc(), now.sp(),
              m_reason == Kind::Exec ? process::programOf(m_process) : "", changedLibraries(m_reported),
              m_reason == Kind::Paused && mayBeInWrapper(m_reported, now)});
}

void RankTracer::detach() {
    TracerReport report{Kind::Released};
    if (!m_threads.empty()) {
        setBreakpoint(m_threads.begin()->first, false);
        report.pc = process::TracedThread(m_threads.begin()->first).registers().pc();
        report.libraries = changedLibraries(m_threads.begin()->first);
    }
    for (const auto& [id, thread] : m_threads) {
        process::TracedThread(id).enterGroupStop(m_process, thread.signal);
    }
    for (const auto& [id, thread] : std::exchange(m_threads, {})) {
        process::TracedThread(id).detach();
    }
    m_process = 0;
    m_report(std::move(report));
}

std::vector<std::string> RankTracer::changedLibraries(pid_t thread) {
    std::vector<std::string> now = loadedLibraries(thread);
    return std::exchange(m_libraries, now) == now ? std::vector<std::string>() : now;
}

} // namespace stopline::agent
