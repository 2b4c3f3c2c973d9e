// Defining a libc function in the preload library, and calling the definition that it hides.
#pragma once

#include "tracelib/machine/machine.h"
#include "tracelib/machine/symbol_address.h"
#include "tracelib/preload/base/own_lookup.h"

#include <atomic>
#include <cerrno>
#include <dlfcn.h>

#define STOPLINE_EXPORT extern "C" __attribute__((visibility("default")))

namespace stopline::preload {

/// Finds the definition after this library's. Before glibc 2.36, RTLD_NEXT finds a function's first version
/// instead of its current one.
inline void* lookUpNext(const char* name) {
    void* function = ownSymbol(RTLD_NEXT, name);
    if (function != nullptr && __builtin_strncmp(name, "omp_", 4) == 0 &&
        function == ownSymbol(RTLD_NEXT, name, "OMP_1.0")) { // the first locks had another layout
        void* current = ownSymbol(RTLD_NEXT, name, "OMP_3.0");
        return current != nullptr ? current : function;
    }
    for (const auto& [versioned, version] : machine::kCurrentGlibcVersions) {
        if (__builtin_strcmp(name, versioned) == 0 &&
            function == ownSymbol(RTLD_NEXT, name, machine::kFirstGlibcVersion)) {
            return ownSymbol(RTLD_NEXT, name, version);
        }
    }
    return function; // also another preloaded library's, which has no version
}

/// The cache of one name. The linker gathers them, so that interpose.cpp can resolve all at load.
struct alignas(16) NextFunction {
    std::atomic<void*> address;
    const char* name;

    /// Constructors of other libraries run before ours, so the cache can still be empty.
    void* get() {
        void* const function = address.load(std::memory_order_relaxed);
        return function != nullptr ? function : resolve();
    }
    [[gnu::cold, gnu::noinline]] void* resolve() {
        const int savedErrno = errno;
        void* const function = lookUpNext(name);
        address.store(function, std::memory_order_relaxed);
        errno = savedErrno;
        return function;
    }
};

/// Call it at load. A later dlsym would not be safe in a signal handler, and would wait for a thread that
/// runs a constructor.
void resolveNextFunctions();

/// Hides a pointer's origin. libc declares many parameters as never null, which would delete our checks.
template <typename Type>
Type* mayBeNull(Type* pointer) {
    asm("" : "+r"(pointer));
    return pointer;
}

} // namespace stopline::preload

/// The NextFunction for a string literal. GCC ignores the section of a static variable in a template, so the
/// assembler defines it.
// clang-format off
#define STOPLINE_NEXT_CACHE(name) (*[] {                                                 \
    ::stopline::preload::NextFunction* nextCache = nullptr;                              \
    STOPLINE_SYMBOL_ADDRESS(nextCache, "stopline_next." name,                            \
        ".ifndef stopline_next." name "\n"                                               \
        ".pushsection .rodata.str1.1, \"aMS\", %%progbits, 1\n"                          \
        ".Lstopline_name." name ": .asciz \"" name "\"\n"                                \
        ".section stopline_next, \"awG\", %%progbits, stopline_next." name ", comdat\n"  \
        ".weak stopline_next." name "\n"                                                 \
        ".hidden stopline_next." name "\n"                                               \
        ".balign 16\n"                                                                   \
        "stopline_next." name ": .quad 0, .Lstopline_name." name "\n"                    \
        ".popsection\n"                                                                  \
        ".endif\n");                                                                     \
    return nextCache;                                                                    \
}())
// clang-format on

/// The next definition of a function after this library's.
#define STOPLINE_NEXT(name) (reinterpret_cast<decltype(&::name)>(STOPLINE_NEXT_CACHE(#name).get()))

/// Exports a function of this file under a second name. On 64-bit Linux the "64" variants are the same
/// functions.
#define STOPLINE_ALIAS(alias, name)                                                                          \
    asm(".globl " #alias "\n.type " #alias ", @function\n.set " #alias ", " #name)
