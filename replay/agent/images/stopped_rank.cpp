#include "replay/agent/images/stopped_rank.h"

#include "replay/agent/images/image_error.h"
#include "replay/agent/live/traced_thread.h"
#include "replay/agent/process_bytes.h"
#include "replay/protocol/host/agent_hold.h"
#include "tracelib/format/process_stat.h"

#include <algorithm>
#include <csignal>
#include <fstream>
#include <sys/syscall.h>
#include <sys/wait.h>

namespace stopline::agent {

namespace {

constexpr std::int64_t kThreadStopPatienceNs = 5'000'000'000;

constexpr std::uint64_t signalBit(int signal) {
    return std::uint64_t{1} << (signal - 1);
}

/// A mask of /proc/PID/status, such as "SigBlk:".
std::uint64_t signalsListed(pid_t process, std::string_view name) {
    std::ifstream status("/proc/" + std::to_string(process) + "/status");
    for (std::string word; status >> word && word != name;) {
    }
    std::uint64_t mask = 0;
    status >> std::hex >> mask;
    return mask;
}

template <typename T>
T readFromRank(const ProcessBytes& memory, std::uint64_t address) {
    T value{};
    memory.read(address, sizeof value).copy(reinterpret_cast<char*>(&value), sizeof value);
    return value;
}

std::optional<trace::SignalFrame> enteredFrame(const ProcessBytes& memory, std::uint64_t address,
                                               std::uint64_t stackPointer) {
    const auto frame = readFromRank<trace::SignalFrame>(memory, address);
    const bool isEntered = trace::SignalFrame::isAbove(address, stackPointer) &&
                           frame.check == trace::SignalFrame::checkOf(address);
    return isEntered ? std::optional(frame) : std::nullopt;
}

/// The stop's signal and event, 0 if the thread has ended, and nothing at the deadline.
std::optional<int> awaitStopUntil(pid_t thread, std::int64_t deadline) {
    constexpr useconds_t kLookUs = 200;
    do {
        siginfo_t info{};
        if (::waitid(P_PID, static_cast<id_t>(thread), &info, WSTOPPED | WNOHANG | __WALL) != 0) {
            return 0;
        }
        if (info.si_pid != 0) {
            return info.si_status;
        }
        ::usleep(kLookUs);
    } while (monotonicNs() < deadline);
    return std::nullopt;
}

int undeliveredSignalOf(int stop) {
    const bool isEvent = stop >> 8 != 0;
    return isEvent ? 0 : stop;
}

} // namespace

StoppedRank::StoppedRank(pid_t process, std::vector<pid_t>& late) : m_process(process) {
    try {
        while (stopFurtherThreads(late)) {
        }
        if (m_threads.empty() || m_threads.front().id != process) {
            throw ImageError("its process has ended");
        }
    } catch (const ImageError&) {
        release();
        throw;
    }
}

StoppedRank::~StoppedRank() {
    release();
}

bool StoppedRank::stopFurtherThreads(std::vector<pid_t>& late) {
    std::vector<pid_t> asked;
    int refusal = 0;
    for (const pid_t id : threadsOf(m_process)) {
        if (std::ranges::count(m_threads, id, &Thread::id) != 0) {
            continue;
        }
        if (const TracedThread thread(id); thread.request(PTRACE_SEIZE)) {
            thread.request(PTRACE_INTERRUPT);
            asked.push_back(id);
        } else if (const int error = errno; error != ESRCH && !trace::statOfProcess(id).hasEnded()) {
            refusal = error;
        }
    }
    const std::size_t lateBefore = late.size();
    const std::int64_t deadline = monotonicNs() + kThreadStopPatienceNs;
    for (const pid_t id : asked) {
        const std::optional<int> stop = awaitStopUntil(id, deadline);
        if (!stop) {
            late.push_back(id);
        } else if (*stop != 0) {
            m_threads.push_back({.id = id, .undelivered = undeliveredSignalOf(*stop)});
            const TracedThread thread(id);
            if (processor::Registers registers = thread.registers();
                processor::repeatStoppedSystemCall(registers)) {
                thread.setRegisters(registers);
            }
        }
    }
    if (refusal != 0) {
        throw ImageError::ofSystem("ptrace cannot stop it; a debugger may be attached", refusal);
    }
    if (late.size() != lateBefore) {
        throw ImageError("one of its threads waits for a device or a file system, and cannot be stopped");
    }
    return !asked.empty();
}

void StoppedRank::release() {
    for (const Thread& thread : std::exchange(m_threads, {})) {
        TracedThread(thread.id).request(PTRACE_DETACH, thread.undelivered);
    }
}

void StoppedRank::releaseLate(std::vector<pid_t>& late) {
    constexpr std::int64_t kPatienceNs = 2'000'000;
    std::erase_if(late, [](pid_t id) {
        const TracedThread thread(id); // the agent's loop has let it run, if it has stopped meanwhile
        const std::optional<int> stop =
            thread.request(PTRACE_INTERRUPT) ? awaitStopUntil(id, monotonicNs() + kPatienceNs) : 0;
        if (stop) {
            thread.request(PTRACE_DETACH, undeliveredSignalOf(*stop));
        }
        return stop.has_value();
    });
}

void StoppedRank::describe(const trace::DataControl& control, pid_t caller, FinalState& state) const {
    const ProcessBytes memory(m_process);
    const auto read = [&memory](processor::Word address, std::size_t bytes) {
        return memory.read(address, bytes);
    };
    const pid_t held = control.end.heldThread.load();
    // An abort or an exit in a handler is the rank's end, and that handler belongs to its stack.
    const bool endsOtherwise = state.reason != trace::StopReason::None;
    for (const Thread& stopped : m_threads) {
        processor::Registers registers = TracedThread(stopped.id).registers();
        ImageThread& thread = state.threads.emplace_back();
        thread.id = stopped.id;
        thread.belongsToMpi = std::ranges::count(control.mpiThreads, stopped.id) != 0;
        thread.vectors = processor::readVectorRegisters(stopped.id);
        ::ptrace(PTRACE_GETSIGMASK, stopped.id, sizeof thread.blockedSignals, &thread.blockedSignals);
        if (registers.pc() == 0 && registers.sp() == 0) {
            throw ImageError("its process has ended");
        }
        const auto address = readFromRank<std::uint64_t>(
            memory, registers.threadPointer() + std::uint64_t(control.end.signalFrameOffset));
        const auto frame = enteredFrame(memory, address, registers.sp());
        const bool isHeld = stopped.id == held;
        const bool isSignalled = frame && !(isHeld && endsOtherwise) &&
                                 processor::returnToSignalContext(read, frame->context, registers,
                                                                  thread.vectors, thread.blockedSignals);
        thread.registers.assign(std::begin(registers.words), std::end(registers.words));

        const auto info = isSignalled ? readFromRank<siginfo_t>(memory, frame->info) : siginfo_t{};
        const bool hasCrashed = isCrashSignal(info.si_signo) && !endsOtherwise;
        if (hasCrashed && (isHeld || state.signal == 0)) {
            state.signal = info.si_signo;
            state.signalInfo.assign(reinterpret_cast<const char*>(&info), sizeof info);
            state.shown = state.threads.size() - 1;
        } else if (state.signal == 0 && (endsOtherwise ? isHeld : stopped.id == caller)) {
            state.shown = state.threads.size() - 1;
        }
    }
}

long StoppedRank::systemCall(processor::Word pc, long number,
                             const std::array<processor::Word, 6>& arguments) {
    Thread& main = m_threads.front();
    const std::optional<long> result =
        TracedThread(main.id).systemCall(pc, number, arguments, std::exchange(main.undelivered, 0));
    if (!result) {
        throw ImageError("its process has ended while it was read");
    }
    return *result;
}

bool StoppedRank::hasPending(int signal) const {
    return (signalsListed(m_process, "ShdPnd:") & signalBit(signal)) != 0;
}

int signalOfBlockedHandler(pid_t thread, std::uint64_t frame) {
    // The line has the number of the system call, six arguments, the stack pointer and the pc.
    constexpr int kWordsBeforeStack = 6;
    std::ifstream line("/proc/" + std::to_string(thread) + "/syscall");
    long call = -1;
    std::uint64_t stackPointer = 0;
    line >> call >> std::hex;
    for (int word = 0; word <= kWordsBeforeStack; ++word) {
        line >> stackPointer;
    }
    if (!line || call != SYS_futex) {
        return 0;
    }
    const ProcessBytes memory(thread);
    const auto entered = enteredFrame(memory, frame, stackPointer);
    return entered ? readFromRank<siginfo_t>(memory, entered->info).si_signo : 0;
}

bool awaitsTermination(pid_t process) {
    // A program cannot block this one. Only libc and the library do, together with all others.
    constexpr int kSignalOfLibc = 32;
    const std::uint64_t blocked = signalsListed(process, "SigBlk:");
    return (blocked & signalBit(SIGTERM)) != 0 && (blocked & signalBit(kSignalOfLibc)) == 0;
}

} // namespace stopline::agent
