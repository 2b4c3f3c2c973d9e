#include "tracelib/preload/base/next_allocator.h"

namespace stopline::preload {

bool resolveAllocator() {
    static __thread volatile bool isResolving __attribute__((tls_model("initial-exec")));
    if (isResolving) {
        return false;
    }
    isResolving = true;
    // In this order, every block that dlsym gets meanwhile can also be measured and freed.
    STOPLINE_NEXT_CACHE("malloc_usable_size").get();
    STOPLINE_NEXT_CACHE("free").get();
    STOPLINE_NEXT_CACHE("malloc").get();
    STOPLINE_NEXT_CACHE("calloc").get();
    STOPLINE_NEXT_CACHE("realloc").get();
    STOPLINE_NEXT_CACHE("posix_memalign").get();
    STOPLINE_NEXT_CACHE("aligned_alloc").get();
    STOPLINE_NEXT_CACHE("memalign").get();
    isResolving = false;
    return true;
}

} // namespace stopline::preload
