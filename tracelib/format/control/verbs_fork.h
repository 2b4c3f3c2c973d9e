// Asks libibverbs whether a process with registered memory may fork. The library and `doctor` both do.
#pragma once

#include <cstdlib>
#include <dlfcn.h>

namespace stopline::trace {

/// Returns true if the kernel copies pinned pages at a fork. That needs Linux 5.13 and rdma-core 35, or
/// backports. `flags` are added to those of dlopen.
inline bool verbsCopyOnFork(int flags) {
    constexpr int kForkUnneeded = 2; // IBV_FORK_UNNEEDED
    void* verbs = dlopen("libibverbs.so.1", RTLD_LAZY | flags);
    if (verbs == nullptr) {
        return false;
    }
    const auto status = reinterpret_cast<int (*)()>(dlsym(verbs, "ibv_is_fork_initialized"));
    const bool copies = status != nullptr && status() == kForkUnneeded;
    dlclose(verbs);
    return copies;
}

/// For networks that are not detected.
inline bool shadowCheckpointsRequested() {
    const char* text = std::getenv("STOPLINE_SHADOW_CHECKPOINTS");
    return text != nullptr && *text == '1';
}

} // namespace stopline::trace
