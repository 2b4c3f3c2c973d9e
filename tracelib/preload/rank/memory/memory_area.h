// What the parts of the memory search share in the library.
#pragma once

#include "tracelib/format/control/memory_control.h"
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/kernel.h"

#include <span>

namespace stopline::preload {

extern __thread trace::MemoryThread memoryThread __attribute__((tls_model("initial-exec")));

inline trace::MemoryArea& memoryArea() {
    return *mayBeNull(
        fromWord<trace::MemoryArea*>(machine::kMemoryAreaBegin)); // the analyzer rejects a fixed address;
}

/// Stops this thread for the seeker.
void reportMemoryEvent(trace::MemoryEvent event, const void* block = nullptr);
/// Does nothing itself. The translated code checks the range at its entry.
void readsRange(const void* bytes, std::size_t size);

inline void checkRead(std::span<const std::byte> data) {
    void (*const volatile call)(const void*, std::size_t) = readsRange; // the compiler must not inline it
    call(data.data(), data.size());
}

} // namespace stopline::preload
