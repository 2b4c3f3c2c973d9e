#include "tracelib/preload/features/threads/ordered_code.h"

#include "tracelib/preload/base/mpi_names.h"
#include "tracelib/preload/rank/python/python_api.h"

#include <algorithm>
#include <cstring>

namespace stopline::preload {

namespace {

constinit bool guileIsOrdered = false;

CodeKind findKindOfCode(Word address) {
    const LoadedModule module = moduleAt(address);
    if (module.path == nullptr) {
        return CodeKind::Program;
    }
    const DynamicModule dynamic(module);
    if (dynamic.find({"PyEval_SaveThread"}) != nullptr && dynamic.find({"Py_BytesMain"}) != nullptr) {
        return CodeKind::Interpreter;
    }
    if (!guileIsOrdered && dynamic.find({"scm_boot_guile"}) != nullptr) {
        return CodeKind::Interpreter; // its weak tables and finalizers follow the garbage collector
    }
    const char* slash = std::strrchr(module.path, '/');
    if (slash == nullptr) {
        return CodeKind::Program;
    }
    constexpr const char* kPrivate[] = {"openblas", "libblis",  "libmkl",    "libtbb",  "malloc", "libgc.so",
                                        "libjvm",   "libgcc_s", "libunwind", "libasan", "libtsan"};
    if (isMpisOwn(module.path) || dynamic.find({"blas_memory_alloc"}) != nullptr ||
        std::ranges::any_of(kPrivate,
                            [slash](const char* name) { return std::strstr(slash, name) != nullptr; })) {
        return CodeKind::Private;
    }
    return dynamic.find({"__kmpc_fork_call"}) != nullptr ? CodeKind::OpenMp : CodeKind::Program;
}

} // namespace

void orderLocksOfGuile() {
    guileIsOrdered = true;
}

CodeKind kindOfCode(const void* address) {
    // An entry is an address and the answer in one word, because several threads ask.
    static constinit std::atomic<std::uintptr_t> known[1024] = {};
    const auto key = reinterpret_cast<std::uintptr_t>(address);
    std::atomic<std::uintptr_t>& place = known[(key ^ key >> 10U) % std::size(known)];
    std::uintptr_t entry = place.load(std::memory_order_relaxed);
    if (entry >> 2U != key) [[unlikely]] {
        entry = key << 2U | static_cast<std::uintptr_t>(findKindOfCode(toWord(key)));
        place.store(entry, std::memory_order_relaxed);
    }
    return static_cast<CodeKind>(entry & 3U);
}

} // namespace stopline::preload
