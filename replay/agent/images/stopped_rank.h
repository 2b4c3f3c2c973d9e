#pragma once

#include "gdbmi/base/processor/registers.h"
#include "replay/protocol/checkpoint_image.h"
#include "tracelib/format/control/checkpoint_control.h"

#include <array>
#include <sys/types.h>

namespace stopline::agent {

/// Keeps all threads of a live rank stopped under ptrace, without the program noticing. The rank goes on when
/// this is destroyed, or when the agent dies.
class StoppedRank {
  public:
    /// Throws ImageError. Threads that have not stopped in time are added to `late`; see releaseLate().
    StoppedRank(pid_t process, std::vector<pid_t>& late);
    ~StoppedRank();
    StoppedRank(const StoppedRank&) = delete;
    StoppedRank& operator=(const StoppedRank&) = delete;

    [[nodiscard]] pid_t pid() const { return m_process; }
    /// Fills in the threads, and the signal of a crash. `caller` is the thread that has called MPI last.
    void describe(const trace::DataControl& control, pid_t caller, FinalState& state) const;
    [[nodiscard]] bool hasPending(int signal) const;
    /// Has the main thread make a system call with the instruction at `pc`. Throws ImageError.
    long systemCall(processor::Word pc, long number, const std::array<processor::Word, 6>& arguments);

    /// ptrace lets go of a thread only once it has stopped. Removes those that are free again.
    static void releaseLate(std::vector<pid_t>& late);

  private:
    struct Thread {
        pid_t id = 0;
        int undelivered = 0; ///< the signal at which it has stopped
    };

    /// Returns false if there was no further thread.
    bool stopFurtherThreads(std::vector<pid_t>& late);
    void release();

    pid_t m_process;
    std::vector<Thread> m_threads; ///< in the order of their creation
};

/// The signal whose handler has not returned and waits for a lock in this thread, or 0.
[[nodiscard]] int signalOfBlockedHandler(pid_t thread, std::uint64_t frame);
/// The main thread blocks SIGTERM, as a program does that takes it by sigwait or signalfd.
[[nodiscard]] bool awaitsTermination(pid_t process);

} // namespace stopline::agent
