#pragma once

#include "gdbmi/base/processor/registers.h"

#include <array>
#include <optional>
#include <sys/ptrace.h>
#include <sys/types.h>

namespace stopline::agent {

/// The threads of a process in the order of their creation, which is the order in which gdb attaches them.
[[nodiscard]] std::vector<pid_t> threadsOf(pid_t process);

/// Requests to a thread that the agent has seized. They fail when the thread has been killed.
class TracedThread {
  public:
    explicit TracedThread(pid_t thread) : m_thread(thread) {}

    // NOLINTBEGIN(modernize-use-nodiscard): the agent's loop notices the end of a thread
    bool request(__ptrace_request what, long data = 0) const;
    bool setRegisters(processor::Registers registers) const;
    /// Takes the thread through the delivery of a SIGSTOP, so that its process stays stopped without a
    /// tracer. `undelivered` is the signal at which it has stopped, or 0. That one becomes pending again.
    bool enterGroupStop(pid_t process, int undelivered) const;
    /// Steps from the entry of a function that calls nothing to its caller. Signals stay pending.
    bool stepOut() const;
    // NOLINTEND(modernize-use-nodiscard)

    /// Has the stopped thread make a system call with the instruction at `pc`, and leaves it stopped as it
    /// was. `undelivered` becomes pending again. Nothing if the thread has been killed.
    [[nodiscard]] std::optional<long> systemCall(processor::Word pc, long number,
                                                 const std::array<processor::Word, 6>& arguments,
                                                 int undelivered) const;

    [[nodiscard]] processor::Registers registers() const;
    /// The stop's signal and event, or 0 if the thread has ended. An exit is left to the agent's loop.
    [[nodiscard]] int awaitStop() const;

  private:
    /// Returns the mask before.
    [[nodiscard]] std::uint64_t setMask(std::uint64_t blocked) const;
    /// Resumes the thread until a stop of this kind. Of other stops it passes only those by SIGSTOP or an
    /// interrupt.
    [[nodiscard]] bool runTo(int wanted, __ptrace_request how, int signal) const;

    pid_t m_thread;
};

} // namespace stopline::agent
