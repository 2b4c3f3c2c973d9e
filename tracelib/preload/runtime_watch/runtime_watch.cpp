#include "tracelib/preload/base/runtime_watch.h"

#include "tracelib/preload/base/next_allocator.h"

#include <bit>
#include <cstring>
#include <malloc.h>
#include <new>
#include <pthread.h>

void* glibcMalloc(std::size_t bytes) asm("__libc_malloc");

namespace stopline::preload {

namespace {

/// Live allocations by address, without locks. A block of 2^L to 2^(L+1) usable bytes is kept at level L, in
/// the slot of its address divided by 2^L. A collision forgets a block, which only costs a check.
class BlockTable {
  public:
    void add(void* pointer, std::size_t bytes) {
        const unsigned level = levelOf(pointer);
        const auto begin = reinterpret_cast<std::intptr_t>(pointer);
        Slot& slot = slotOf(level, begin >> level);
        std::intptr_t old = slot.begin.load();
        if ((old & kFlags) == 0 && slot.begin.compare_exchange_strong(old, kBusy)) {
            slot.bytes.store(std::intptr_t(bytes), std::memory_order_release); // not before kBusy
            slot.begin.store(begin, std::memory_order_release);
            if ((m_levels.load() >> level & 1U) == 0) {
                m_levels |= std::uint64_t{1} << level;
            }
        }
    }

    /// Returns the block if it was watched.
    HeapBlock remove(void* pointer) {
        const unsigned level = levelOf(pointer);
        const auto begin = reinterpret_cast<std::intptr_t>(pointer);
        Slot& slot = slotOf(level, begin >> level);
        for (std::intptr_t old = slot.begin.load(); (old & ~kFlags) == begin;) {
            const HeapBlock block{begin, begin + slot.bytes.load()};
            if (slot.begin.compare_exchange_strong(old, 0)) {
                return (old & kWatched) != 0 ? block : HeapBlock{};
            }
        }
        return {};
    }

    HeapBlock find(std::intptr_t address, bool watch) {
        for (std::uint64_t levels = m_levels.load(); levels != 0; levels &= levels - 1) {
            const auto level = unsigned(std::countr_zero(levels));
            for (int back = 0; back < 3; ++back) {
                Slot& slot = slotOf(level, (address >> level) - back);
                std::intptr_t entry = slot.begin.load();
                const HeapBlock block{entry & ~kFlags, (entry & ~kFlags) + slot.bytes.load()};
                if (block.begin != 0 && block.begin <= address && address < block.end &&
                    slot.begin.compare_exchange_strong(entry, watch ? entry | kWatched : entry)) {
                    return block;
                }
            }
        }
        return {};
    }

  private:
    static constexpr std::intptr_t kBusy = 1;
    static constexpr std::intptr_t kWatched = 2;
    static constexpr std::intptr_t kFlags = kBusy | kWatched;
    static constexpr unsigned kLevels = 48;
    static constexpr std::size_t kSlots = 16384;
    struct Slot {
        std::atomic<std::intptr_t> begin;
        std::atomic<std::intptr_t> bytes;
    };

    static unsigned levelOf(void* pointer) {
        return unsigned(std::bit_width(malloc_usable_size(pointer) / 2)) % kLevels;
    }
    Slot& slotOf(unsigned level, std::intptr_t cell) { return m_slots[level][std::size_t(cell) % kSlots]; }

    std::atomic<std::uint64_t> m_levels; ///< one bit for each level in use
    Slot m_slots[kLevels][kSlots];
};

/// Zeroed memory is an empty table. No constructor may run, because malloc is called before any does.
BlockTable& blocks() {
    alignas(BlockTable) static unsigned char storage[sizeof(BlockTable)];
    return *std::launder(reinterpret_cast<BlockTable*>(storage));
}

/// Other allocators have further ways to release a block, which would leave stale entries.
bool followsHeap() {
    return STOPLINE_NEXT_ALLOCATOR(malloc) == glibcMalloc;
}

void* noted(void* pointer, std::size_t bytes) {
    if (pointer != nullptr && followsHeap()) {
        blocks().add(pointer, bytes);
    }
    return pointer;
}

HeapBlock forget(void* pointer) {
    return pointer != nullptr && followsHeap() ? blocks().remove(pointer) : HeapBlock{};
}

} // namespace

extern RuntimeWatch runtimeWatch asm("stopline_runtime_watch") __attribute__((visibility("default")));
constinit RuntimeWatch runtimeWatch{
    [](std::intptr_t address, bool watch) { return blocks().find(address, watch); }, nullptr, nullptr};

namespace {

void reportRelease(HeapBlock block) {
    if (const auto handler = runtimeWatch.onRelease.load(); block.begin != 0 && handler != nullptr) {
        handler(block);
    }
}

} // namespace

} // namespace stopline::preload

using namespace stopline::preload;

STOPLINE_EXPORT void* malloc(std::size_t bytes) noexcept {
    return noted(STOPLINE_NEXT_ALLOCATOR(malloc)(bytes), bytes);
}

STOPLINE_EXPORT void* calloc(std::size_t count, std::size_t bytes) noexcept {
    return noted(STOPLINE_NEXT_ALLOCATOR(calloc)(count, bytes), count * bytes);
}

STOPLINE_EXPORT void* realloc(void* pointer, std::size_t bytes) noexcept {
    const HeapBlock watched = forget(pointer);
    void* result = STOPLINE_NEXT_ALLOCATOR(realloc)(pointer, bytes);
    if (result != pointer && (result != nullptr || bytes == 0)) {
        reportRelease(watched);
    }
    return noted(result, bytes);
}

STOPLINE_EXPORT int posix_memalign(void** pointer, std::size_t alignment, std::size_t bytes) noexcept {
    const int error = STOPLINE_NEXT_ALLOCATOR(posix_memalign)(pointer, alignment, bytes);
    noted(error == 0 ? *pointer : nullptr, bytes);
    return error;
}

STOPLINE_EXPORT void* aligned_alloc(std::size_t alignment, std::size_t bytes) noexcept {
    return noted(STOPLINE_NEXT_ALLOCATOR(aligned_alloc)(alignment, bytes), bytes);
}

STOPLINE_EXPORT void free(void* pointer) noexcept {
    if (pointer != nullptr) {
        reportRelease(forget(pointer));
        STOPLINE_NEXT_ALLOCATOR(free)(pointer);
    }
}

STOPLINE_EXPORT int pthread_create(pthread_t* thread, const pthread_attr_t* attributes, void* (*start)(void*),
                                   void* argument) noexcept {
    // NumPy starts a pool of BLAS threads in every program. They never call MPI.
    Dl_info code{};
    const bool computes = dladdr(reinterpret_cast<void*>(start), &code) != 0 &&
                          std::strstr(code.dli_fname, "openblas") != nullptr;
    if (const auto handler = runtimeWatch.onThread.load(); handler != nullptr && !computes) {
        handler();
    }
    return STOPLINE_NEXT(pthread_create)(thread, attributes, start, argument);
}

__attribute__((constructor)) static void loadRuntimeWatch() {
    stopline::preload::resolveNextFunctions();
}
