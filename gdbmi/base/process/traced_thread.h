#pragma once

#include "gdbmi/base/process/wait_status.h"
#include "gdbmi/base/processor/registers.h"

#include <array>
#include <chrono>
#include <optional>
#include <span>
#include <string>
#include <sys/types.h>
#include <vector>

namespace stopline::process {

/// The events at which a seized thread stops, besides signals. Its new threads and children inherit them.
struct TraceOptions {
    bool clones = false;
    bool forks = false;
    bool vforks = false;
    bool execs = false;
    bool exits = false;
    bool seccompCalls = false;
    bool marksSystemCalls = false; ///< See WaitStatus::kSystemCallSignal.
    bool diesWithTracer = false;
};

/// The result of one request to the kernel. After a failure, errno is set too.
struct RequestResult {
    static constexpr int kSetUserWord = 6; ///< TracedThread::setUserWord() makes this request.

    int request = 0; ///< This is ptrace's number of the request, for messages.
    pid_t thread = 0;
    int error = 0; ///< ESRCH means that the thread is being killed, is not stopped, or is not ours.

    explicit operator bool() const { return error == 0; }
};

/// The requests of a tracer to one thread. This is the only class that calls ptrace, apart from the access to
/// registers in gdbmi/base/processor.
///
/// It is a plain handle that owns nothing. The code that has seized the thread owns the tracing: it collects
/// the stops, passes their signals on, and detaches. All requests must come from the thread that has seized.
/// Except for seize() and interrupt(), they need a stopped thread. Any of them fails once the thread has been
/// killed, so a caller whose event loop notices that end may ignore the result.
class TracedThread {
  public:
    enum class Until : std::uint8_t { Signal, SystemCall, NextInstruction };

    explicit TracedThread(pid_t thread) : m_thread(thread) {}
    [[nodiscard]] pid_t id() const { return m_thread; }

    /// Makes the parent trace the calling process, which stops at its next exec. It is async-signal-safe.
    [[nodiscard]] static bool letParentTrace();

    // NOLINTBEGIN(modernize-use-nodiscard): see the class's comment
    /// Starts the tracing, and leaves the thread running.
    RequestResult seize(const TraceOptions& options = {}) const;
    /// Asks for a stop. Another stop may be reported instead.
    RequestResult interrupt() const;
    /// `signal` is delivered to the thread, unless it is 0.
    RequestResult resume(Until until = Until::Signal, int signal = 0) const;
    /// Leaves the thread in its group stop until SIGCONT.
    RequestResult stayInGroupStop() const;
    /// Lets the thread behave after this stop as it would without a tracer.
    RequestResult passOn(WaitStatus stop) const;
    /// Ends the tracing. `signal` is delivered to the thread, unless it is 0.
    RequestResult detach(int signal = 0) const;

    RequestResult readRegisters(processor::Registers& registers) const;
    RequestResult setRegisters(const processor::Registers& registers) const;
    /// `set` is the type of an ELF note, such as NT_PRFPREG. `size` shrinks to the size of that set.
    RequestResult readRegisterSet(int set, void* bytes, std::size_t& size) const;
    RequestResult setRegisterSet(int set, const void* bytes, std::size_t size) const;
    /// `offset` is that of a word in the processor's `struct user`.
    RequestResult readUserWord(std::size_t offset, processor::Word& value) const;
    RequestResult setUserWord(std::size_t offset, processor::Word value) const;
    /// Writes one word of memory, even in a protected page.
    RequestResult writeWord(processor::Word address, processor::Word value) const;

    RequestResult setBlockedSignals(std::uint64_t mask) const;
    /// Reads the details of the signal at which the thread has stopped.
    RequestResult readSignalInfo(siginfo_t& info) const;
    /// Reads the start of the thread's own queue of signals. The remaining entries are left unchanged.
    RequestResult readPendingSignals(std::span<siginfo_t> pending) const;

    /// Takes the thread through the delivery of a SIGSTOP, so that its process stays stopped without a
    /// tracer. `undelivered` is the signal at which it has stopped, or 0. That signal becomes pending again.
    bool enterGroupStop(pid_t process, int undelivered) const;
    /// Steps from the entry of a function that calls nothing to its caller. Signals stay pending.
    bool stepOut() const;
    // NOLINTEND(modernize-use-nodiscard)

    /// All registers are 0 if they cannot be read.
    [[nodiscard]] processor::Registers registers() const;
    /// The mask is 0 if it cannot be read.
    [[nodiscard]] std::uint64_t blockedSignals() const;
    /// The new thread or child after an Event::Clone or Event::Fork, or 0.
    [[nodiscard]] pid_t newTask() const;

    /// Has the thread make a system call with the instruction at `pc`, and leaves it stopped as it was.
    /// `undelivered` becomes pending again. There is no result if the thread has been killed. The thread must
    /// have been seized without TraceOptions::marksSystemCalls.
    [[nodiscard]] std::optional<long> systemCall(processor::Word pc, long number,
                                                 const std::array<processor::Word, 6>& arguments,
                                                 int undelivered) const;

    /// Blocks until the thread stops or ends, and collects either. The status is that of an exit with code 0
    /// if the thread is not ours.
    [[nodiscard]] WaitStatus awaitStatus() const;
    /// Waits for a stop, but leaves the thread's end to the caller's event loop. There is no result if the
    /// thread has ended, or has not stopped within a minute.
    [[nodiscard]] std::optional<WaitStatus> awaitStop() const;

    struct Awaited {
        std::optional<WaitStatus> stop; ///< There is none if the thread has ended, or is late.
        bool isLate = false;
    };
    /// Like awaitStop(), but with the caller's deadline. It looks at least once.
    [[nodiscard]] Awaited awaitStopUntil(std::chrono::steady_clock::time_point deadline) const;

  private:
    [[nodiscard]] RequestResult request(int what, std::uintptr_t address, std::uintptr_t data) const;
    /// `isLate` is set if the thread has neither stopped nor ended yet.
    [[nodiscard]] Awaited pollStop() const;
    /// Returns the previous mask.
    [[nodiscard]] std::uint64_t exchangeBlockedSignals(std::uint64_t mask) const;
    /// Resumes the thread until it stops with the signal `wanted`. It passes only stops by SIGSTOP or an
    /// interrupt.
    [[nodiscard]] bool runTo(int wanted, Until until, int signal) const;

    pid_t m_thread;
};

/// Seizes each thread of the process that allows it, including those that start meanwhile. They keep running.
[[nodiscard]] std::vector<pid_t> seizeAllThreads(pid_t process, const TraceOptions& options);

} // namespace stopline::process
