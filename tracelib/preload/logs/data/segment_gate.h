// The seeker names a place by its segment, so the work of a thread must fall into the same segment in every
// probe. Threads that wait for a call therefore also wait for the seeker's trap after it. A call in turn
// waits until the threads that run OpenMP tasks have got as far as the log lets them.
#pragma once

#include "tracelib/format/control/checkpoint_control.h"
#include "tracelib/format/logs/thread_log.h"

namespace stopline::preload {

/// The process has one instance, `segmentGate`, which all threads share. It makes no thread wait outside a
/// probe.
class SegmentGate {
  public:
    /// While it exists, the thread waits for a change of a word.
    class Rest {
      public:
        Rest(const std::atomic<std::uint32_t>& word, std::uint32_t value);
        ~Rest();
        Rest(const Rest&) = delete;
        Rest& operator=(const Rest&) = delete;
    };

    void attach(const trace::ProbeControl& probe) { m_probe = probe.enabled != 0 ? &probe : nullptr; }
    [[nodiscard]] bool isInProbe() const { return m_probe != nullptr; }

    /// Call these when the thread has got the turn for a call, or gives it up. The rank has completed this
    /// many calls.
    void beginTurn(std::uint64_t calls);
    void endTurn(std::uint64_t calls);
    /// Opens the gate after the trap, if this thread was to make one.
    void open();
    /// These concern the segment after this many completed calls.
    [[nodiscard]] bool isClosed(std::uint64_t calls) const;
    void pass(std::uint64_t calls);

    /// Adds the calling thread to the team whose threads are counted next.
    static void joinTeam();
    void addTaskThreads(int count) { m_taskThreads += count; }
    [[nodiscard]] bool isSettled() const;
    void settle();

  private:
    struct Wait {
        std::atomic<const std::atomic<std::uint32_t>*> word;
        std::atomic<std::uint32_t> value;
    };

    const trace::ProbeControl* m_probe = nullptr;
    std::atomic<std::uint64_t> m_closed{0}; ///< This is the segment that must not begin yet, or 0.
    std::atomic<std::uint16_t> m_closer{0}; ///< This is its thread's slot.
    std::atomic<std::uint32_t> m_openings{0};
    std::atomic<int> m_taskThreads{0};
    std::atomic<std::uint32_t> m_rests{0}; ///< This counts the rests that have begun.
    std::atomic<bool> m_neverSettles{false};
    Wait m_waits[trace::kThreadSlots + 1] = {};
};
extern SegmentGate segmentGate;

} // namespace stopline::preload
