#pragma once

#include <csignal>
#include <cstdint>
#include <sys/wait.h>

namespace stopline::process {

/// A status from waitpid() for a traced thread: either a stop or the thread's end.
class WaitStatus {
  public:
    /// The numbers are the kernel's. TraceOptions tells which events a thread reports.
    enum class Event : std::uint8_t {
        None = 0, ///< A signal or a system call has stopped the thread.
        Fork = 1,
        Clone = 3,
        Exec = 4,
        Exit = 6, ///< The thread is about to end, and still has its registers.
        Seccomp = 7,
        Stop = 128, ///< It was interrupted, is new, or takes part in a group stop.
    };
    /// With TraceOptions::marksSystemCalls, this is the signal of a stop at a system call's entry or exit.
    static constexpr int kSystemCallSignal = SIGTRAP | 0x80;

    constexpr explicit WaitStatus(int status) : m_status(status) {}
    [[nodiscard]] static constexpr WaitStatus ofStop(int signal, Event event = Event::None) {
        return WaitStatus(static_cast<int>(event) << 16 | W_STOPCODE(signal));
    }
    /// The stop of a thread that has merely been interrupted.
    [[nodiscard]] static constexpr WaitStatus ofInterrupt() { return ofStop(SIGTRAP, Event::Stop); }

    [[nodiscard]] constexpr bool isStop() const { return WIFSTOPPED(m_status); }
    [[nodiscard]] constexpr int signal() const { return WSTOPSIG(m_status); }
    [[nodiscard]] constexpr Event event() const { return static_cast<Event>(m_status >> 16); }
    /// Job control has stopped the process until SIGCONT.
    [[nodiscard]] constexpr bool isGroupStop() const { return event() == Event::Stop && signal() != SIGTRAP; }
    /// The signal that the thread was about to get, or 0 for an event. It is lost unless the tracer passes it
    /// on.
    [[nodiscard]] constexpr int undeliveredSignal() const { return event() == Event::None ? signal() : 0; }

    friend constexpr bool operator==(WaitStatus, WaitStatus) = default;

  private:
    int m_status;
};

} // namespace stopline::process
