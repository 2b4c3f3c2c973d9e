#include "tracelib/preload/rank/memory/memory_area.h"

namespace stopline::preload {

__thread trace::MemoryThread memoryThread __attribute__((tls_model("initial-exec")));

void reportMemoryEvent(trace::MemoryEvent event, const void* block) {
    memoryThread.block = reinterpret_cast<std::uint64_t>(block);
    memoryThread.event = event;
    machine::trap();
}

void readsRange(const void* /*bytes*/, std::size_t /*size*/) {
    asm volatile("" ::: "memory"); // or the compiler merges it with other empty functions
}

} // namespace stopline::preload
