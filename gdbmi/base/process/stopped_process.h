#pragma once

#include "gdbmi/base/process/traced_thread.h"

namespace stopline::process {

/// Keeps all threads of a process stopped under ptrace, without the program noticing. It gets the signals
/// that arrive meanwhile afterwards, and repeats the system calls that the stop has interrupted.
///
/// Whoever reads the process owns this object. The process goes on when the object is destroyed, or when its
/// owner dies. Either all threads are stopped or none is. The owner must not collect their stops with
/// waitpid() meanwhile.
class StoppedProcess {
  public:
    enum class Outcome : std::uint8_t {
        Stopped,
        Ended,   ///< The process or its main thread has ended.
        Refused, ///< The kernel does not let us trace a thread; see refusal().
        Late,    ///< A thread has not stopped within seconds, because it waits for a device or a file system.
    };

    /// Threads that have not stopped in time are added to `late`; see releaseLate().
    StoppedProcess(pid_t pid, std::vector<pid_t>& late);
    ~StoppedProcess();
    StoppedProcess(const StoppedProcess&) = delete;
    StoppedProcess& operator=(const StoppedProcess&) = delete;

    [[nodiscard]] pid_t pid() const { return m_pid; }
    [[nodiscard]] Outcome outcome() const { return m_outcome; }
    /// The errno of Outcome::Refused.
    [[nodiscard]] int refusal() const { return m_refusal; }
    /// The threads in the order of their creation, so the main one is first. There are none after a failure.
    [[nodiscard]] std::vector<TracedThread> threads() const;

    /// Has the main thread make a system call with the instruction at `pc`. There is no result if the process
    /// has been killed.
    [[nodiscard]] std::optional<long> systemCall(processor::Word pc, long number,
                                                 const std::array<processor::Word, 6>& arguments);

    /// ptrace lets go of a thread only once it has stopped. This removes the threads that are free again.
    static void releaseLate(std::vector<pid_t>& late);

  private:
    struct Thread {
        pid_t id = 0;
        int undelivered = 0; ///< The thread has stopped at this signal, and gets it at its release.
    };

    /// Returns false if there was no further thread, or after a failure.
    bool stopFurtherThreads(std::vector<pid_t>& late);
    void release();

    pid_t m_pid;
    Outcome m_outcome = Outcome::Stopped;
    int m_refusal = 0;
    std::vector<Thread> m_threads;
};

} // namespace stopline::process
