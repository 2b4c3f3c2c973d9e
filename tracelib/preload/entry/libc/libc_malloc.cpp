// The allocation functions. The program's own calls jump on to its allocator.
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/library_heap.h"
#include "tracelib/preload/base/mpi_names.h"
#include "tracelib/preload/base/next_allocator.h"
#include "tracelib/preload/base/unset_fill.h"
#include "tracelib/preload/features/threads/thread_slots.h"
#include "tracelib/preload/logs/values/values.h"
#include "tracelib/preload/rank/memory/memory_check.h"
#include "tracelib/preload/rank/process/rank.h"

#include <algorithm>
#include <bit>
#include <cstdlib>
#include <cstring>
#include <malloc.h>
#include <pthread.h>

using namespace stopline::preload;

namespace {

/// Null if the next allocator has to serve the request.
inline void* fromLibraryHeap(std::size_t bytes, std::size_t alignment = LibraryHeap::kAlignment,
                             bool zeroed = false) {
    return libraryHeap.serves() && std::has_single_bit(alignment)
               ? libraryHeap.allocate(bytes, alignment, zeroed)
               : nullptr;
}

/// Outside the verifier's replays, the call remains a jump.
template <typename Function, typename... Arguments>
inline void* fromNext(Function next, Arguments... arguments) {
    if (unsetFill.fillsHeap()) [[unlikely]] {
        return unsetFill.block(next(arguments...));
    }
    return next(arguments...);
}

inline bool isCheckedBlock(const void* pointer) {
    return memoryCheck.isOn() && CheckedHeap::owns(pointer);
}

/// Null if the next allocator has to serve the request. It must be inlined, to pass on its caller's frame.
[[gnu::always_inline]] inline void*
fromOwnHeaps(std::size_t bytes, std::size_t alignment = LibraryHeap::kAlignment, bool zeroed = false) {
    if (memoryCheck.isOn() && !thread.inLibrary && std::has_single_bit(alignment)) [[unlikely]] {
        return memoryCheck.heap().allocate(bytes, alignment, zeroed, __builtin_frame_address(0));
    }
    return fromLibraryHeap(bytes, alignment, zeroed);
}

struct ThreadStart {
    void* (*function)(void*);
    void* argument;
};

void* startLibraryThread(void* given) {
    const ThreadStart start = *static_cast<ThreadStart*>(given);
    thread.inLibrary = true;
    free(given);
    return start.function(start.argument);
}

} // namespace

/// The blocks of MPI's threads are freed in MPI calls. libc would hand them to the program next.
STOPLINE_EXPORT int pthread_create(pthread_t* id, const pthread_attr_t* attributes, void* (*function)(void*),
                                   void* argument) noexcept {
    const bool isMpis = thread.inLibrary &&
                        (rank.phase == Phase::Starting || !isProgramCode(reinterpret_cast<void*>(function)));
    const auto create = [=](ThreadSlots::Function used, void* given) {
        return STOPLINE_NEXT(pthread_create)(id, attributes, used, given);
    };
    if (!isMpis) {
        return threadSlots.start(__builtin_return_address(0), function, argument, create);
    }
    auto* start = static_cast<ThreadStart*>(malloc(sizeof(ThreadStart)));
    if (start == nullptr) {
        return create(function, argument);
    }
    *start = {function, argument};
    const int error = create(startLibraryThread, start);
    if (error != 0) {
        free(start);
    }
    return error;
}

STOPLINE_EXPORT void* malloc(std::size_t bytes) noexcept {
    void* memory = fromOwnHeaps(bytes);
    return memory != nullptr ? memory : fromNext(STOPLINE_NEXT_ALLOCATOR(malloc), bytes);
}

STOPLINE_EXPORT void* calloc(std::size_t count, std::size_t size) noexcept {
    std::size_t bytes = 0;
    void* memory = __builtin_mul_overflow(count, size, &bytes)
                       ? nullptr
                       : fromOwnHeaps(bytes, LibraryHeap::kAlignment, true);
    return memory != nullptr ? memory : STOPLINE_NEXT_ALLOCATOR(calloc)(count, size);
}

STOPLINE_EXPORT void free(void* pointer) noexcept {
    if (libraryHeap.owns(pointer)) {
        libraryHeap.release(pointer);
    } else if (memoryCheck.isOn()) [[unlikely]] {
        memoryCheck.heap().release(pointer, __builtin_frame_address(0));
    } else {
        STOPLINE_NEXT_ALLOCATOR(free)(pointer);
    }
}

/// A block stays in its heap.
STOPLINE_EXPORT void* realloc(void* pointer, std::size_t bytes) noexcept {
    if (memoryCheck.isOn() && pointer != nullptr && !libraryHeap.owns(pointer)) [[unlikely]] {
        return memoryCheck.heap().resize(pointer, bytes, __builtin_frame_address(0));
    }
    if (pointer == nullptr || !libraryHeap.owns(pointer)) {
        void* memory = pointer == nullptr ? fromOwnHeaps(bytes) : nullptr;
        if (memory == nullptr && unsetFill.fillsHeap()) [[unlikely]] {
            const std::size_t kept = malloc_usable_size(pointer);
            return unsetFill.block(STOPLINE_NEXT_ALLOCATOR(realloc)(pointer, bytes), kept);
        }
        return memory != nullptr ? memory : STOPLINE_NEXT_ALLOCATOR(realloc)(pointer, bytes);
    }
    const std::size_t usable = LibraryHeap::usableSize(pointer);
    if (bytes <= usable && bytes > usable / 4) {
        return pointer;
    }
    void* memory = nullptr;
    if (bytes != 0) {
        const LibraryScope scope;
        memory = malloc(bytes);
        if (memory == nullptr) {
            return nullptr;
        }
        std::memcpy(memory, pointer, std::min(bytes, usable));
    }
    libraryHeap.release(pointer);
    return memory;
}

STOPLINE_EXPORT int posix_memalign(void** result, std::size_t alignment, std::size_t bytes) noexcept {
    if (void* memory = alignment >= sizeof(void*) ? fromOwnHeaps(bytes, alignment) : nullptr) {
        *result = memory;
        return 0;
    }
    if (unsetFill.fillsHeap()) [[unlikely]] {
        const int error = STOPLINE_NEXT_ALLOCATOR(posix_memalign)(result, alignment, bytes);
        unsetFill.block(error == 0 ? *result : nullptr);
        return error;
    }
    return STOPLINE_NEXT_ALLOCATOR(posix_memalign)(result, alignment, bytes);
}

STOPLINE_EXPORT void* aligned_alloc(std::size_t alignment, std::size_t bytes) noexcept {
    void* memory = fromOwnHeaps(bytes, alignment);
    return memory != nullptr ? memory : fromNext(STOPLINE_NEXT_ALLOCATOR(aligned_alloc), alignment, bytes);
}

STOPLINE_EXPORT void* memalign(std::size_t alignment, std::size_t bytes) noexcept {
    void* memory = fromOwnHeaps(bytes, alignment);
    return memory != nullptr ? memory : fromNext(STOPLINE_NEXT_ALLOCATOR(memalign), alignment, bytes);
}

STOPLINE_EXPORT std::size_t malloc_usable_size(void* pointer) noexcept {
    if (libraryHeap.owns(pointer)) {
        return LibraryHeap::usableSize(pointer);
    }
    if (isCheckedBlock(pointer)) {
        return CheckedHeap::sizeOf(pointer);
    }
    return STOPLINE_NEXT_ALLOCATOR(malloc_usable_size)(pointer);
}
