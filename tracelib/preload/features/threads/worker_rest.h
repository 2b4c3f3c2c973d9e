// The library's side of format/control/rest_control.h. It makes no thread wait outside a probe.
#pragma once

#include "tracelib/format/control/rest_control.h"

namespace stopline::preload {

extern __thread trace::ThreadPhase threadPhase __attribute__((tls_model("initial-exec")));

class WorkerRest {
  public:
    /// The code at `caller` starts a logged thread. Returns that thread's first phase.
    trace::ThreadPhase noteThread(const void* caller);
    /// In a probe: the rank has completed so many calls.
    void noteCall(std::uint64_t calls);
    /// The calling thread's sleep ends in the segment after so many calls.
    static void beginSleep(std::uint64_t calls);
    static void endSleep();

    /// The calling thread is in a parallel region, or the program has started threads of its own.
    [[nodiscard]] bool othersMayWork() const;
    /// True if the calling thread's next call must await().
    [[nodiscard]] bool isAwaited() const;
    void await();
    [[nodiscard]] bool holdsCall() const { return m_holdsCall.load(std::memory_order_relaxed); }

  private:
    using InParallel = int (*)();

    std::atomic<InParallel> m_inParallel{nullptr}; ///< of the OpenMP runtime that has started threads
    std::atomic<bool> m_hasOtherThreads{false};    ///< which are not that runtime's
    std::atomic<bool> m_holdsCall{false};
    std::uint64_t m_lastCallAlone = 0;
};
extern WorkerRest workerRest;

} // namespace stopline::preload
