// The memory of one thread's tasks. Blocks change threads only in logged steps, so a task has the same
// address in every replay.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>

namespace stopline::preload {

/// An allocator with free lists by size. Each thread with a slot has its own, which ofThread() returns.
class alignas(64) TaskMemory {
  public:
    static TaskMemory& ofThread();

    /// The block is aligned to 64 bytes. Without memory the program ends, as it does in the OpenMP runtimes.
    void* take(std::size_t bytes);
    /// A block of another thread needs the lock of the tasks.
    void give(void* memory);
    /// Takes back the blocks that other threads have given up. It needs the lock of the tasks.
    void collect();

  private:
    struct alignas(64) Block {
        TaskMemory* owner;
        Block* next;
        unsigned order; ///< The block has 2^order bytes.
    };
    Block* carve(unsigned order);

    std::atomic<bool> m_lock{false}; ///< Threads without a slot share one object.
    Block* m_free[48] = {};
    Block* m_returned = nullptr;
    std::byte* m_fresh = nullptr;
    std::size_t m_freshBytes = 0;
    std::size_t m_mappedBytes = 0;
};

} // namespace stopline::preload
