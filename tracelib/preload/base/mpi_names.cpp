#include "tracelib/preload/base/mpi_names.h"

#include "tracelib/preload/base/own_lookup.h"

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstring>
#include <dlfcn.h>

namespace stopline::preload {

bool isFortranName(std::string_view name) {
    return std::ranges::none_of(name, [](char c) { return c >= 'a' && c <= 'z'; }) ||
           std::ranges::none_of(name, [](char c) { return c >= 'A' && c <= 'Z'; });
}

bool belongsToMpi(const DynamicModule& module, std::string_view name) {
    static constexpr SymbolName kMarks[] = {{"PMPI_Init"},      {"pmpi_init_"},      {"pmpi_init"},
                                            {"pmpi_init_f08_"}, {"pmpir_init_f08_"}, {"PMPI_INIT"}};
    char profiling[64] = {name.starts_with('M') ? 'P' : 'p'};
    const std::size_t size = name.copy(profiling + 1, sizeof profiling - 1) + 1;
    return !(name.starts_with("MPI_") || name.starts_with("mpi_")) ||
           module.find({{profiling, size}}) != nullptr ||
           std::ranges::any_of(kMarks, [&](const SymbolName& mark) { return module.find(mark) != nullptr; });
}

void* findInMpiModules(const char* name) {
    const SymbolName wanted(name);
    const char* path = nullptr;
    bool behindThisLibrary = false;
    forEachModule([&](const LoadedModule& loaded) {
        if (!behindThisLibrary) {
            behindThisLibrary = loaded.segmentAt(toWord(&findInMpiModules)) != nullptr;
        } else if (const DynamicModule module(loaded);
                   module.find(wanted) != nullptr && belongsToMpi(module, name)) {
            path = loaded.path;
        }
        return path != nullptr ? -1 : 0;
    });
    void* library = path != nullptr ? ownHandle(path, RTLD_NOLOAD | RTLD_LAZY) : nullptr;
    return library != nullptr ? ownSymbol(library, name) : nullptr;
}

/// A program may load MPI late and for itself only (python does): then RTLD_NEXT does not see it.
void* nextDefinition(const char* name) {
    void* address = ownSymbol(RTLD_NEXT, name);
    return address != nullptr ? address : findInMpiModules(name);
}

bool isMpisOwn(const char* path) {
    const char* base = std::strrchr(path, '/');
    base = base == nullptr ? path : base + 1;
    for (const char* prefix :
         {"libmpi", "libopen-", "mca_", "libpmi", "libprrte", "libuc", "libfabric", "libevent", "libhwloc",
          "libstopline-", "libibverbs", "librdmacm", "libromio", "libcxi", "libpals", "libxpmem"}) {
        if (std::strncmp(base, prefix, std::strlen(prefix)) == 0) {
            return true;
        }
    }
    return false;
}

bool isProgramCode(const void* address) {
    // An entry is an address and the answer in one word, because several threads ask.
    static constinit std::atomic<std::uintptr_t> known[256] = {};
    const auto key = reinterpret_cast<std::uintptr_t>(address);
    std::atomic<std::uintptr_t>& slot = known[(key >> 2U) % 256];
    std::uintptr_t entry = slot.load(std::memory_order_relaxed);
    if (entry >> 1U != key) {
        const int savedErrno = errno;
        Dl_info info{};
        const bool programs =
            dladdr(address, &info) == 0 || info.dli_fname == nullptr || !isMpisOwn(info.dli_fname);
        entry = key << 1U | (programs ? 1U : 0U);
        slot.store(entry, std::memory_order_relaxed);
        errno = savedErrno;
    }
    return (entry & 1U) != 0;
}

} // namespace stopline::preload
