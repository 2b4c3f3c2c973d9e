#include "tracelib/preload/base/own_lookup.h"

#include <cerrno>
#include <cstddef>
#include <cstdlib>
#include <dlfcn.h>
#include <optional>
#include <pthread.h>
#include <utility>

namespace stopline::preload {
namespace {

// glibc keeps one pointer to the state for each thread. Since 2.34 it is a thread-local variable beside
// errno, and before that it has a key.
constinit std::optional<std::ptrdiff_t> errorStateFromErrno;
constinit std::optional<pthread_key_t> errorStateKey;
constinit bool hasSoughtErrorState = false;

void* exchangeErrorState(void* state) {
    if (errorStateFromErrno) {
        return std::exchange(
            *reinterpret_cast<void**>(reinterpret_cast<char*>(&errno) + *errorStateFromErrno), state);
    }
    void* const old = errorStateKey ? pthread_getspecific(*errorStateKey) : nullptr;
    if (old != state && errorStateKey) {
        pthread_setspecific(*errorStateKey, state);
    }
    return old;
}

/// Unlike dlerror(), a lookup that succeeds allocates no text.
void clearLoaderError() {
    [[maybe_unused]] void* volatile found = dlsym(RTLD_NEXT, "dlerror");
}

/// The loader's key is the one without whose value a pending error is gone.
std::optional<pthread_key_t> findErrorStateKey() {
    constexpr pthread_key_t kFirstKeys = 32;
    for (pthread_key_t key = 0; key < kFirstKeys; ++key) {
        if (void* const value = pthread_getspecific(key);
            value != nullptr && dlsym(RTLD_NEXT, "stopline_absent") == nullptr) {
            pthread_setspecific(key, nullptr);
            const bool isGone = dlerror() == nullptr;
            pthread_setspecific(key, value);
            if (isGone) {
                return key;
            }
        }
    }
    return std::nullopt;
}

} // namespace

void findLoaderErrorState() {
    if (void* variable = dlvsym(RTLD_NEXT, "__libc_dlerror_result", "GLIBC_PRIVATE")) {
        errorStateFromErrno = static_cast<char*>(variable) - reinterpret_cast<char*>(&errno);
    } else {
        errorStateKey = findErrorStateKey();
        clearLoaderError();
    }
    hasSoughtErrorState = true;
}

KeepLoaderError::KeepLoaderError() : m_programs(exchangeErrorState(nullptr)) {}

KeepLoaderError::~KeepLoaderError() {
    if (hasSoughtErrorState) {
        clearLoaderError();
    }
    if (void* const own = exchangeErrorState(m_programs); errorStateKey) {
        std::free(own);
    }
}

void* ownSymbol(void* handle, const char* name) {
    const KeepLoaderError keep;
    return dlsym(handle, name);
}

void* ownSymbol(void* handle, const char* name, const char* version) {
    const KeepLoaderError keep;
    return dlvsym(handle, name, version);
}

void* ownHandle(const char* path, int flags) {
    const KeepLoaderError keep;
    return dlopen(path, flags);
}

} // namespace stopline::preload
