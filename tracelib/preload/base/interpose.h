// Defining a libc function in the preload library, and calling the definition that it hides.
#pragma once

#include "tracelib/machine/machine.h"

#include <atomic>
#include <cerrno>
#include <dlfcn.h>

#define STOPLINE_EXPORT extern "C" __attribute__((visibility("default")))

namespace stopline::preload {

/// Before glibc 2.36, RTLD_NEXT finds a function's first version instead of its current one.
inline void* lookUpNext(const char* name) {
    void* function = dlsym(RTLD_NEXT, name);
    if (function != nullptr && __builtin_strncmp(name, "omp_", 4) == 0 &&
        function == dlvsym(RTLD_NEXT, name, "OMP_1.0")) { // the first locks had another layout
        void* current = dlvsym(RTLD_NEXT, name, "OMP_3.0");
        return current != nullptr ? current : function;
    }
    for (const auto& [versioned, version] : machine::kCurrentGlibcVersions) {
        if (__builtin_strcmp(name, versioned) == 0 &&
            function == dlvsym(RTLD_NEXT, name, machine::kFirstGlibcVersion)) {
            return dlvsym(RTLD_NEXT, name, version);
        }
    }
    return function; // also another preloaded library's, which has no version
}

/// Looks a function up on first use, because constructors of other libraries run before ours.
inline void* findNext(std::atomic<void*>& cache, const char* name) {
    void* function = cache.load(std::memory_order_relaxed);
    if (function == nullptr) [[unlikely]] {
        const int savedErrno = errno;
        function = lookUpNext(name);
        cache.store(function, std::memory_order_relaxed);
        errno = savedErrno;
    }
    return function;
}

/// One use of STOPLINE_NEXT. The linker gathers them, so that interpose.cpp can resolve all at load.
struct alignas(16) NextFunction {
    std::atomic<void*> address;
    const char* name;
};

/// Call it at load. A later dlsym would clear the program's dlerror, and would not be safe in a signal
/// handler.
void resolveNextFunctions();

/// Hides a pointer's origin. libc declares many parameters as never null, which would delete our checks.
template <typename Type>
Type* mayBeNull(Type* pointer) {
    asm("" : "+r"(pointer));
    return pointer;
}

} // namespace stopline::preload

/// The next definition of a function after this library's.
#define STOPLINE_NEXT(name)                                                                                  \
    (reinterpret_cast<decltype(&::name)>([] {                                                                \
        __attribute__((section("stopline_next"),                                                             \
                       used)) static constinit ::stopline::preload::NextFunction nextFunction{nullptr,       \
                                                                                              #name};        \
        return ::stopline::preload::findNext(nextFunction.address, #name);                                   \
    }()))

/// Exports a function of this file under a second name. On 64-bit Linux the "64" variants are the same
/// functions.
#define STOPLINE_ALIAS(alias, name)                                                                          \
    asm(".globl " #alias "\n.type " #alias ", @function\n.set " #alias ", " #name)
