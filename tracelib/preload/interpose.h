// Defining a libc function in the preload library, and calling the definition that it hides.
#pragma once

#include <atomic>
#include <cerrno>
#include <dlfcn.h>

#define STOPLINE_EXPORT extern "C" __attribute__((visibility("default")))

namespace stopline::preload {

/// Before glibc 2.36, RTLD_NEXT finds a function's first version instead of its current one. These differ:
/// the first realpath cannot allocate, and the first condition variables have another layout.
inline void* lookUpNext(const char* name) {
    static constexpr const char* kCurrentVersions[][2] = {{"glob", "GLIBC_2.27"},
                                                          {"posix_spawn", "GLIBC_2.15"},
                                                          {"posix_spawnp", "GLIBC_2.15"},
                                                          {"pthread_cond_timedwait", "GLIBC_2.3.2"},
                                                          {"realpath", "GLIBC_2.3"}};
    void* function = dlsym(RTLD_NEXT, name);
    for (const auto& [versioned, version] : kCurrentVersions) {
        if (__builtin_strcmp(name, versioned) == 0 && function == dlvsym(RTLD_NEXT, name, "GLIBC_2.2.5")) {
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
