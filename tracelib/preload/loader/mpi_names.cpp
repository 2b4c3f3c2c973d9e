#include "tracelib/preload/loader/mpi_names.h"

#include <algorithm>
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
    void* library = path != nullptr ? dlopen(path, RTLD_NOLOAD | RTLD_LAZY) : nullptr;
    return library != nullptr ? dlsym(library, name) : nullptr;
}

} // namespace stopline::preload
