#include "tracelib/preload/base/allocator_watch.h"

#include "tracelib/format/control/block_watch.h"
#include "tracelib/preload/base/next_functions.h"
#include "tracelib/preload/base/pages.h"

#include <cstdlib>
#include <malloc.h>

extern "C" {
__attribute__((visibility("default"))) constinit stopline::trace::BlockWatch stopline_block_watch{};
}

namespace stopline::preload {

namespace {

using trace::Allocator;
using trace::BlockWatch;

struct {
    decltype(&::malloc) malloc;
    decltype(&::calloc) calloc;
    decltype(&::realloc) realloc;
    decltype(&::posix_memalign) posixMemalign;
    decltype(&::aligned_alloc) alignedAlloc;
    decltype(&::memalign) memalign;
    decltype(&::free) free;
} unwatched;

[[gnu::always_inline]] inline void storeBlockKey(std::uint64_t begin, std::uint64_t bytes) {
    const std::uint64_t key = BlockWatch::keyOf(begin, bytes);
    __atomic_store_n(fromWord<std::uint64_t*>(toWord(BlockWatch::slotOf(key))), key, __ATOMIC_RELEASE);
}

[[gnu::always_inline]] inline void* noteAllocation(void* memory, std::size_t bytes, Allocator allocator,
                                                   std::uint64_t old = 0) {
    if (const auto begin = reinterpret_cast<std::uint64_t>(memory); begin != 0) {
        BlockWatch::Record& record = stopline_block_watch.record;
        if (record.address == begin || record.address - begin < bytes) {
            record = {record.address, record.count + 1, begin, bytes, old, allocator, 0};
        }
        storeBlockKey(begin, bytes);
    }
    return memory;
}

[[gnu::always_inline]] inline std::uint64_t noteRelease(void* memory) {
    const auto begin = reinterpret_cast<std::uint64_t>(memory);
    if (begin != 0) {
        BlockWatch::Record& record = stopline_block_watch.record;
        if (begin <= record.address && begin > record.nearestRelease) {
            record.nearestRelease = begin;
        }
        storeBlockKey(begin, BlockWatch::kReleased);
    }
    return begin;
}

void* watchedMalloc(std::size_t bytes) noexcept {
    return noteAllocation(unwatched.malloc(bytes), bytes, Allocator::Malloc);
}

void* watchedCalloc(std::size_t count, std::size_t size) noexcept {
    return noteAllocation(unwatched.calloc(count, size), count * size, Allocator::Calloc);
}

void* watchedRealloc(void* memory, std::size_t bytes) noexcept {
    const std::uint64_t old = noteRelease(memory);
    return noteAllocation(unwatched.realloc(memory, bytes), bytes, Allocator::Realloc, old);
}

int watchedPosixMemalign(void** result, std::size_t alignment, std::size_t bytes) noexcept {
    const int error = unwatched.posixMemalign(result, alignment, bytes);
    noteAllocation(error == 0 ? *result : nullptr, bytes, Allocator::PosixMemalign);
    return error;
}

void* watchedAlignedAlloc(std::size_t alignment, std::size_t bytes) noexcept {
    return noteAllocation(unwatched.alignedAlloc(alignment, bytes), bytes, Allocator::AlignedAlloc);
}

void* watchedMemalign(std::size_t alignment, std::size_t bytes) noexcept {
    return noteAllocation(unwatched.memalign(alignment, bytes), bytes, Allocator::Memalign);
}

void watchedFree(void* memory) noexcept {
    noteRelease(memory);
    unwatched.free(memory);
}

/// Makes each STOPLINE_NEXT of this name call `watched`.
template <typename Function, typename Watched>
void redirectNext(const char* name, Function& original, Watched watched) {
    for (NextFunction* entry = firstNextFunction; entry != endOfNextFunctions; ++entry) {
        void* const next = entry->address.load();
        if (next != nullptr && __builtin_strcmp(entry->name, name) == 0) {
            original = reinterpret_cast<Function>(next);
            entry->address.store(reinterpret_cast<void*>(watched));
        }
    }
}

} // namespace

void watchAllocator() {
    if (unwatched.free != nullptr) {
        return; // it descends from another probe
    }
    if (mapPagesNear(BlockWatch::kSlots, sizeof(std::uint64_t) << BlockWatch::kSlotBits) !=
        toWord(BlockWatch::kSlots)) {
        return; // a search then finds no allocations
    }
    redirectNext("malloc", unwatched.malloc, watchedMalloc);
    redirectNext("calloc", unwatched.calloc, watchedCalloc);
    redirectNext("realloc", unwatched.realloc, watchedRealloc);
    redirectNext("posix_memalign", unwatched.posixMemalign, watchedPosixMemalign);
    redirectNext("aligned_alloc", unwatched.alignedAlloc, watchedAlignedAlloc);
    redirectNext("memalign", unwatched.memalign, watchedMemalign);
    redirectNext("free", unwatched.free, watchedFree);
}

} // namespace stopline::preload
