#pragma once

#include "replay/seeker/mechanisms/probe/tracee.h"

#include <chrono>

namespace stopline::seek {

[[nodiscard]] bool isOpenMpRuntime(const std::string& path);

/// Tells when some threads of a probe all sleep or spin, and so need another thread to go on. The Tracee must
/// outlive it.
class RestWatch {
  public:
    enum class State : std::uint8_t { Working, Resting, Restless };
    /// True for a thread in the code in which a runtime waits.
    using WaitingCode = std::function<bool(const Registers&)>;

    /// A thread spins if it stays in that code, or repeats its states, while it runs for `spin`.
    RestWatch(Tracee& tracee, WaitingCode isWaiting, std::chrono::nanoseconds spin)
        : m_tracee(tracee), m_isWaiting(std::move(isWaiting)), m_spinNs(spin.count()) {}

    /// Looks once at all threads but one. Restless means that one of them has worked for seconds.
    State look(int except);
    /// While the followed thread is stopped: runs the others until they rest. False if they are restless.
    /// `isPending` tells of work that sleeping threads will do by themselves.
    bool await(const std::function<void()>& tick, const std::function<bool()>& isPending);

    /// The waits of the OpenMP runtimes in a process.
    [[nodiscard]] static WaitingCode openMpWaits(Tracee& tracee);

  private:
    struct Thread {
        std::int64_t firstWorkNs = 0;
        std::int64_t runNs = 0; ///< at the last sample
        bool hasProcessor = true;
        Address sp = 0;
        int idleSamples = 0; ///< in a row
        std::int64_t idleNs = 0;
        std::set<std::size_t> states = {}; ///< hashes
    };

    bool spins(int id, Thread& thread);

    Tracee& m_tracee;
    WaitingCode m_isWaiting;
    std::int64_t m_spinNs;
    std::map<int, Thread> m_threads;
};

} // namespace stopline::seek
