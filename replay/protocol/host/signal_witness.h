#pragma once

#include "gdbmi/debuginfo/elf_file.h"

#include <optional>
#include <sys/types.h>

namespace stopline::agent {

/// Tells a signal to this process alone from one to its whole process group or job. The kernel reports both
/// alike, so an idle child in the same group serves for comparison. The agent's Session and the recorder's
/// SignalRelay each own one, and it owns its child.
class SignalWitness {
  public:
    SignalWitness();
    ~SignalWitness();
    SignalWitness(const SignalWitness&) = delete;
    SignalWitness& operator=(const SignalWitness&) = delete;

    /// Whether the sender of a signal that has just arrived has sent it to `other` as well. Call it once for
    /// each signal. It takes 0.1 s to answer no, and has no answer if the child could not be started.
    [[nodiscard]] std::optional<bool> alsoReached(pid_t other, int signal);

  private:
    pid_t m_pid = -1;
    FileDescriptor m_socket;
    int m_questions = 0;
};

} // namespace stopline::agent
