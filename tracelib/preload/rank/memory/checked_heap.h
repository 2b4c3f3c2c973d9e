#pragma once

#include "tracelib/format/control/memory_control.h"

namespace stopline::preload {

/// The program's heap in a replay of the memory search. Each block lies between two red zones, inside a block
/// of the next allocator. A freed block waits in a quarantine. The shadow marks both as inaccessible.
/// MemoryCheck owns it. Any thread may call it.
class CheckedHeap {
  public:
    explicit constexpr CheckedHeap(trace::MemoryControl& control) : m_control(control) {}

    /// `frame` is that of the function that the program has called. `alignment` is a power of two.
    void* allocate(std::size_t bytes, std::size_t alignment, bool zeroed, const void* frame);
    /// These two also take blocks that are older than the replay.
    void release(void* pointer, const void* frame);
    void* resize(void* pointer, std::size_t bytes, const void* frame);

    [[nodiscard]] static bool owns(const void* pointer);
    [[nodiscard]] static std::size_t sizeOf(const void* pointer);

  private:
    class Lock;

    [[nodiscard]] std::uint32_t siteOf(const void* frame);
    void fill(std::byte* block, std::size_t bytes, trace::HeapSite& site);
    /// Takes the oldest block out of the quarantine if that is too full.
    [[nodiscard]] trace::HeapHeader* evict();

    trace::MemoryControl& m_control;
    std::atomic<bool> m_locked{false}; ///< This lock guards the sites and the quarantine.
    trace::HeapHeader* m_oldestFreed = nullptr;
    trace::HeapHeader* m_newestFreed = nullptr;
    std::size_t m_freedBytes = 0;
};

} // namespace stopline::preload
