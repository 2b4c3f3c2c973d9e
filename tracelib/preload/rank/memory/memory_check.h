// The library's part in a replay of the memory search. See resources/docs/internals/memory.md.
#pragma once

#include "tracelib/format/control/probe_control.h"
#include "tracelib/preload/rank/memory/checked_heap.h"
#include "tracelib/preload/rank/memory/effect_observer.h"

namespace stopline::preload {

/// Owns the checked heap, the observer and their control block. The process has one instance, `memoryCheck`,
/// which is off outside such a replay.
class MemoryCheck {
  public:
    [[nodiscard]] bool isOn() const { return m_on.load(std::memory_order_acquire); }
    [[nodiscard]] std::uint64_t controlAddress() const { return reinterpret_cast<std::uint64_t>(&m_control); }
    /// Call it in a new probe. It maps the memory of the search, and traps so that the seeker can translate
    /// the threads.
    void startIfWanted(trace::ProbeControl& probe);

    /// These two need isOn().
    CheckedHeap& heap() { return m_heap; }
    EffectObserver& observer() { return m_observer; }

    void noteCall(std::uint64_t key) { m_control.lastCall = key; }
    void noteWrite(int descriptor, const void* bytes, std::size_t size) {
        if (isOn()) [[unlikely]] {
            m_observer.noteWrite(descriptor, {static_cast<const std::byte*>(bytes), size});
        }
    }
    static void checkNotFreed(const void* buffer);
    /// Flushes the program's files. A replay ends before the runtimes write what they have buffered.
    void flushFiles() const;

  private:
    void describe();

    std::atomic<bool> m_on{false};
    trace::MemoryControl m_control{};
    CheckedHeap m_heap{m_control};
    EffectObserver m_observer{m_control};
};
extern MemoryCheck memoryCheck;

} // namespace stopline::preload
