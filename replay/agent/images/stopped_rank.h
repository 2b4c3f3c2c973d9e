#pragma once

#include "gdbmi/base/process/stopped_process.h"
#include "gdbmi/base/processor/registers.h"
#include "replay/protocol/checkpoint_image.h"
#include "tracelib/format/control/checkpoint_control.h"

#include <array>
#include <sys/types.h>

namespace stopline::agent {

/// A live rank that is stopped for its image. The code that writes the image owns it, and the rank goes on
/// when it is destroyed. It adds what the preload library knows about the threads, and reports failures as
/// ImageError.
class StoppedRank {
  public:
    /// Throws ImageError. Threads that have not stopped in time are added to `late`; see
    /// StoppedProcess::releaseLate().
    StoppedRank(pid_t process, std::vector<pid_t>& late);

    [[nodiscard]] pid_t pid() const { return m_stopped.pid(); }
    /// Fills in the threads, and the signal of a crash. `caller` is the thread that has called MPI last.
    void describe(const trace::DataControl& control, pid_t caller, FinalState& state) const;
    [[nodiscard]] bool hasPending(int signal) const;
    /// Has the main thread make a system call with the instruction at `pc`. Throws ImageError.
    long systemCall(processor::Word pc, long number, const std::array<processor::Word, 6>& arguments);

  private:
    process::StoppedProcess m_stopped;
};

/// The signal whose handler has not returned and waits for a lock in this thread, or 0.
[[nodiscard]] int signalOfBlockedHandler(pid_t thread, std::uint64_t frame);
/// The main thread blocks SIGTERM, as a program does that takes it by sigwait or signalfd.
[[nodiscard]] bool awaitsTermination(pid_t process);

} // namespace stopline::agent
