// A fork copies one thread. The program's other threads, such as an OpenMP pool, wait in a signal handler
// while it is made, and a past process starts them again on their old stacks and thread-local storage.
#pragma once

#include "tracelib/format/checkpoint_control.h"

namespace stopline::preload {

class ProgramThreads {
  public:
    /// Threads that appear between these two calls are MPI's.
    void beforeMpiInit();
    void afterMpiInit(trace::DataControl& control) const;

    /// Parks the other threads. `signalled`: the agent has sent them the signal. release() must follow, also
    /// after a failure.
    bool capture(const trace::DataControl& control, bool signalled);
    void release();
    /// Called by the signal handler of the other threads.
    void park();
    /// Starts the captured threads in a past process. They wait until `gate`, if any, is not 0.
    bool recreate(std::atomic<std::uint32_t>* gate);

  private:
    struct Parked;
    static int resume(void* parked);
    bool isParked(int tid) const;
    void lock();

    static constexpr std::size_t kMostThreads = 512;
    int m_beforeInit[kMostThreads] = {};
    Parked* m_parked = nullptr; ///< a list on the threads' own stacks
    std::atomic<bool> m_locked{false};
    std::atomic<std::uint32_t> m_generation{0}; ///< futex word, grows at release()
    std::atomic<std::uint32_t> m_arrivals{0};   ///< futex word
    std::atomic<bool> m_capturing{false};
    std::atomic<std::uint32_t>* m_gate = nullptr;
};

} // namespace stopline::preload
