// The allocation functions behind a preloaded library. Looking them up needs care, because dlsym itself
// allocates: before glibc 2.34 in each thread's first call, and in any version if a tool wraps it.
#pragma once

#include "tracelib/preload/base/interpose.h"

#include <type_traits>

namespace stopline::preload {

/// Resolves all allocation functions. Returns false if the caller has been reached from that very lookup.
[[gnu::cold]] bool resolveAllocator();

/// Stands in for an allocation function during its lookup. It allocates and frees nothing, which dlsym
/// tolerates.
template <typename Result, typename... Arguments>
Result refuseAllocation(Arguments... /*unused*/) noexcept {
    if constexpr (std::is_same_v<Result, int>) {
        return ENOMEM;
    } else {
        return Result();
    }
}

/// `own` only supplies the type.
template <typename Result, typename... Arguments>
auto nextAllocator(NextFunction& cache, [[maybe_unused]] Result (*own)(Arguments...) noexcept) {
    using Function = Result (*)(Arguments...) noexcept;
    if (cache.address.load(std::memory_order_relaxed) == nullptr && !resolveAllocator()) [[unlikely]] {
        return Function(refuseAllocation<Result, Arguments...>);
    }
    return reinterpret_cast<Function>(cache.address.load(std::memory_order_relaxed));
}

} // namespace stopline::preload

/// STOPLINE_NEXT for the functions that resolveAllocator() lists.
#define STOPLINE_NEXT_ALLOCATOR(name)                                                                        \
    (::stopline::preload::nextAllocator(STOPLINE_NEXT_CACHE(#name), &::name))
