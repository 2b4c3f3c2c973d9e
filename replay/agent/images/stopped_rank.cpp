#include "replay/agent/images/stopped_rank.h"

#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/base/process/stopped_process.h"
#include "gdbmi/base/process/threads.h"
#include "gdbmi/base/process/traced_thread.h"
#include "replay/agent/images/image_error.h"

#include <algorithm>
#include <csignal>
#include <sys/syscall.h>

namespace stopline::agent {

namespace {

std::optional<trace::SignalFrame> enteredFrame(const process::ProcessMemory& memory, std::uint64_t address,
                                               std::uint64_t stackPointer) {
    const auto frame = memory.object<trace::SignalFrame>(address);
    const bool isEntered = trace::SignalFrame::isAbove(address, stackPointer) &&
                           frame.check == trace::SignalFrame::checkOf(address);
    return isEntered ? std::optional(frame) : std::nullopt;
}

} // namespace

StoppedRank::StoppedRank(pid_t process, std::vector<pid_t>& late) : m_stopped(process, late) {
    using Outcome = process::StoppedProcess::Outcome;
    switch (m_stopped.outcome()) {
    case Outcome::Stopped:
        break;
    case Outcome::Ended:
        throw ImageError("its process has ended");
    case Outcome::Refused:
        throw ImageError::ofSystem("ptrace cannot stop it; a debugger may be attached", m_stopped.refusal());
    case Outcome::Late:
        throw ImageError("one of its threads waits for a device or a file system, and cannot be stopped");
    }
}

void StoppedRank::describe(const trace::DataControl& control, pid_t caller, FinalState& state) const {
    const process::ProcessMemory memory(pid());
    const auto read = [&memory](processor::Word address, std::size_t bytes) {
        return memory.read(address, bytes);
    };
    const pid_t held = control.end.heldThread.load();
    // An abort or an exit in a handler is the rank's end, and that handler belongs to its stack.
    const bool endsOtherwise = state.reason != trace::StopReason::None;
    for (const process::TracedThread& stopped : m_stopped.threads()) {
        processor::Registers registers = stopped.registers();
        ImageThread& thread = state.threads.emplace_back();
        thread.id = stopped.id();
        thread.belongsToMpi = std::ranges::count(control.mpiThreads, stopped.id()) != 0;
        thread.vectors = processor::readVectorRegisters(stopped.id());
        thread.blockedSignals = stopped.blockedSignals();
        if (registers.pc() == 0 && registers.sp() == 0) {
            throw ImageError("its process has ended");
        }
        const auto address = memory.object<std::uint64_t>(registers.threadPointer() +
                                                          std::uint64_t(control.end.signalFrameOffset));
        const auto frame = enteredFrame(memory, address, registers.sp());
        const bool isHeld = stopped.id() == held;
        const bool isSignalled = frame && !(isHeld && endsOtherwise) &&
                                 processor::returnToSignalContext(read, frame->context, registers,
                                                                  thread.vectors, thread.blockedSignals);
        thread.registers.assign(std::begin(registers.words), std::end(registers.words));

        const auto info = isSignalled ? memory.object<siginfo_t>(frame->info) : siginfo_t{};
        const bool hasCrashed = isCrashSignal(info.si_signo) && !endsOtherwise;
        if (hasCrashed && (isHeld || state.signal == 0)) {
            state.signal = info.si_signo;
            state.signalInfo.assign(reinterpret_cast<const char*>(&info), sizeof info);
            state.shown = state.threads.size() - 1;
        } else if (state.signal == 0 && (endsOtherwise ? isHeld : stopped.id() == caller)) {
            state.shown = state.threads.size() - 1;
        }
    }
}

long StoppedRank::systemCall(processor::Word pc, long number,
                             const std::array<processor::Word, 6>& arguments) {
    const std::optional<long> result = m_stopped.systemCall(pc, number, arguments);
    if (!result) {
        throw ImageError("its process has ended while it was read");
    }
    return *result;
}

bool StoppedRank::hasPending(int signal) const {
    return process::ThreadStatus(pid()).isPendingForProcess(signal);
}

int signalOfBlockedHandler(pid_t thread, std::uint64_t frame) {
    const process::ThreadWait wait = process::ThreadWait::of(thread);
    if (wait.call != SYS_futex) {
        return 0;
    }
    const process::ProcessMemory memory(thread);
    const auto entered = enteredFrame(memory, frame, wait.sp);
    return entered ? memory.object<siginfo_t>(entered->info).si_signo : 0;
}

bool awaitsTermination(pid_t process) {
    // A program cannot block this one. Only libc and the library do, together with all others.
    constexpr int kSignalOfLibc = 32;
    const process::ThreadStatus status(process);
    return status.blocks(SIGTERM) && !status.blocks(kSignalOfLibc);
}

} // namespace stopline::agent
