// The library's side of format/control/rest_control.h. It makes no thread wait outside a probe.
#pragma once

#include "tracelib/format/control/rest_control.h"

namespace stopline::preload {

extern __thread trace::ThreadPhase threadPhase __attribute__((tls_model("initial-exec")));

/// Makes a call of a probe wait until the other threads rest. The process has one instance, `workerRest`.
class WorkerRest {
  public:
    /// Call it when the code at `caller` starts a logged thread. Returns that thread's first phase.
    trace::ThreadPhase noteThread(const void* caller);
    /// Call it in a probe when the rank has completed this many calls.
    void noteCall(std::uint64_t calls);
    /// Records that the calling thread's sleep ends in the segment after this many calls.
    static void beginSleep(std::uint64_t calls);
    static void endSleep();

    /// Returns true if the calling thread is in a parallel region, or the program has started threads of its
    /// own.
    [[nodiscard]] bool othersMayWork() const;
    /// Returns true if the calling thread's next call must await().
    [[nodiscard]] bool isAwaited() const;
    void await();
    [[nodiscard]] bool holdsCall() const { return m_holdsCall.load(std::memory_order_relaxed); }

  private:
    using InParallel = int (*)();

    /// This function belongs to the OpenMP runtime that has started threads.
    std::atomic<InParallel> m_inParallel{nullptr};
    std::atomic<bool> m_hasOtherThreads{false}; ///< The program has threads that are not that runtime's.
    std::atomic<bool> m_holdsCall{false};
    std::uint64_t m_lastCallAlone = 0;
};
extern WorkerRest workerRest;

} // namespace stopline::preload
