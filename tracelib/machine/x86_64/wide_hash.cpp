#include "tracelib/machine/machine.h"

#include <cstdlib>
#include <cstring>
#include <immintrin.h>

// Only functions that are local to this file may follow: the linker could pick others for any processor.
#ifdef __clang__
#pragma clang attribute push(__attribute__((target("avx2"))), apply_to = function)
#else
#pragma GCC target("avx2")
#endif

#define XXH_INLINE_ALL
#define XXH_VECTOR 2 // AVX2
#include <xxhash.h>

std::uint64_t stopline::machine::wideHash(const void* bytes, std::size_t size) {
    return XXH3_64bits(bytes, size);
}

#ifdef __clang__
#pragma clang attribute pop
#endif
