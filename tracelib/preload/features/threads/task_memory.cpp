#include "tracelib/preload/features/threads/task_memory.h"

#include "tracelib/format/logs/thread_log.h"
#include "tracelib/machine/machine.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/base/spin_lock.h"
#include "tracelib/preload/base/thread_state.h"

#include <algorithm>
#include <bit>
#include <cstdlib>
#include <new>
#include <sys/mman.h>
#include <unistd.h>
#include <utility>

namespace stopline::preload {

namespace {

constinit std::atomic<TaskMemory*> taskMemories[trace::kThreadSlots + 1] = {};

/// Each thread has a range at the end of those that lie aside. The addresses at their start depend on the
/// mappings of the logs.
std::uintptr_t taskRangeOfThread() {
    constexpr std::uintptr_t kBytes = std::uintptr_t{1} << 30;
    return machine::kAsideBegin + machine::kAsideBytes - (thread.slot + 1U) * kBytes;
}

std::byte* mapForTasks(std::size_t offset, std::size_t bytes) {
    const Word pages = kernel(SYS_mmap, taskRangeOfThread() + offset, bytes, PROT_READ | PROT_WRITE,
                              MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (pages < 0) {
        constexpr char kText[] = "stopline: there is no memory for an OpenMP task\n";
        kernel(SYS_write, STDERR_FILENO, kText, sizeof kText - 1);
        std::exit(EXIT_FAILURE);
    }
    return fromWord<std::byte*>(pages);
}

} // namespace

TaskMemory& TaskMemory::ofThread() {
    std::atomic<TaskMemory*>& own = taskMemories[thread.slot];
    if (TaskMemory* none = own.load(); none == nullptr) [[unlikely]] {
        own.compare_exchange_strong(none, new (mapForTasks(0, machine::pageBytes())) TaskMemory);
    }
    return *own.load();
}

TaskMemory::Block* TaskMemory::carve(unsigned order) {
    constexpr std::size_t kLeastBytes = std::size_t{256} << 10;
    const std::size_t bytes = std::size_t{1} << order;
    if (bytes > m_freshBytes) {
        m_freshBytes = std::max(bytes, kLeastBytes);
        m_fresh = mapForTasks(machine::pageBytes() + m_mappedBytes, m_freshBytes);
        m_mappedBytes += m_freshBytes;
    }
    m_freshBytes -= bytes;
    return new (std::exchange(m_fresh, m_fresh + bytes)) Block{this, nullptr, order};
}

void* TaskMemory::take(std::size_t bytes) {
    const auto order = static_cast<unsigned>(std::bit_width(sizeof(Block) + bytes - 1));
    const SpinGuard guard(m_lock);
    Block* const block = m_free[order] != nullptr ? m_free[order] : carve(order);
    m_free[order] = block->next;
    return block + 1;
}

void TaskMemory::give(void* memory) {
    Block* const block = static_cast<Block*>(memory) - 1;
    const SpinGuard guard(m_lock);
    block->next =
        std::exchange(block->owner == this ? m_free[block->order] : block->owner->m_returned, block);
}

void TaskMemory::collect() {
    while (m_returned != nullptr) {
        give(std::exchange(m_returned, m_returned->next) + 1);
    }
}

} // namespace stopline::preload
