// dlsym, for the lookups that must not simply find this library: MPI's names, and the functions that MPI
// patches.
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/library_heap.h"
#include "tracelib/preload/base/mpi_names.h"
#include "tracelib/preload/entry/libc/memory_hooks.h"
#include "tracelib/preload/features/loader/exported_names.h"
#include "tracelib/preload/rank/mpi/dialect.h"

#include <cstdlib>

// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming): the linker's names
extern "C" __attribute__((visibility("hidden"))) const char __ehdr_start[], __etext[];
extern "C" __attribute__((weak, visibility("default"))) void
sanitizerMark() asm("__sanitizer_set_report_path");

namespace stopline::preload {

namespace {

using Lookup = void* (*)(void*, const char*);

Lookup nextLookup() {
    static constinit std::atomic<Lookup> next{nullptr};
    if (next.load(std::memory_order_relaxed) == nullptr) [[unlikely]] {
        // The second step finds a tool that wraps dlsym too.
        const auto ofLibc = reinterpret_cast<Lookup>(dlvsym(RTLD_NEXT, "dlsym", machine::kFirstGlibcVersion));
        next = reinterpret_cast<Lookup>(ofLibc(RTLD_NEXT, "dlsym"));
    }
    return next.load(std::memory_order_relaxed);
}

/// Searches the global modules behind this library, and leaves the error for dlerror().
void* lookUpGlobally(void*, const char* name) {
    void* volatile found = nextLookup()(RTLD_NEXT, name); // no tail call, which would change the caller
    return found;
}

/// MPI_X and PMPI_X are the same function.
void* lookUpWrapper(void*, const char* name) {
    const DynamicModule& library = exportedNames.library();
    return fromWord<void*>(library.addressOf(*library.find({name})));
}

bool dependsOnDefinition(const LoadedModule& module, const char* name) {
    void* handle = module.path != nullptr && module.path[0] != '\0'
                       ? dlopen(module.path, RTLD_NOLOAD | RTLD_LAZY)
                       : nullptr;
    const bool found = handle != nullptr && nextLookup()(handle, name) != nullptr;
    if (handle != nullptr) {
        dlclose(handle);
    }
    return found;
}

/// A profiling tool has its own MPI_X, and asks for the function behind it. The call must still be traced.
bool passesOnCall(const LoadedModule& caller, std::string_view name) {
    const DynamicModule& library = exportedNames.library();
    name.remove_prefix(name.starts_with('P') ? 1 : 0);
    char text[64] = {'P'};
    const SymbolName profiling({text, name.copy(text + 1, sizeof text - 1) + 1});
    const DynamicModule tool(caller);
    return !isFortranName(name) && ExportedNames::isExported(library.find(profiling)) &&
           !ExportedNames::isExported(library.find(name)) && tool.find(name) != nullptr &&
           tool.find(profiling) == nullptr;
}

[[gnu::noinline]] Lookup chooseForMpiName(void* handle, const char* name, Word caller) {
    const LibraryScope scope;
    exportedNames.start(kMpiFamily); // the constructor of another library may ask
    const DynamicModule& library = exportedNames.library();
    const Symbol* own = library.find({name});
    if (own == nullptr || library.loaded().segmentAt(caller) != nullptr) {
        return nextLookup();
    }
    if (handle == RTLD_NEXT) {
        return passesOnCall(moduleAt(caller), name) ? lookUpWrapper : nextLookup();
    }
    // The wrapper is global even if MPI is private to a plug-in.
    const bool findsWrapper =
        ExportedNames::isExported(own) && toWord(nextLookup()(handle, name)) == library.addressOf(*own);
    const bool plainRunFails = findsWrapper && lookUpGlobally(nullptr, name) == nullptr &&
                               !(handle == RTLD_DEFAULT && dependsOnDefinition(moduleAt(caller), name));
    return plainRunFails ? lookUpGlobally : nextLookup();
}

/// Calls no function, like isMpiName().
bool mapsMemory(const char* name) {
    for (const char* function : {"mmap", "munmap", "madvise"}) {
        int index = 0;
        while (function[index] != '\0' && function[index] == name[index]) {
            ++index;
        }
        if (function[index] == name[index]) {
            return true;
        }
    }
    return false;
}

/// UCX, libfabric and Open MPI overwrite the start of these functions, to learn when registered memory goes
/// away. They must find libc's: a patched wrapper would never run, and MPI would miss the calls of free().
bool patchesFunction(void* handle, const char* name, Word caller) {
    if (handle != RTLD_DEFAULT || !mapsMemory(name) || isProgramCode(fromWord<const void*>(caller))) {
        return false;
    }
    // In this mode UCX redirects the callers instead, and then calls the function that it found.
    const char* mode = std::getenv("UCX_MEM_MMAP_HOOK_MODE");
    return mode == nullptr || std::string_view(mode) != "reloc";
}

} // namespace

extern "C" __attribute__((used)) Lookup stoplineChooseDlsym(void* handle, const char* name, Word caller) {
    const int savedErrno = errno;
    // A wrapper's first lookup comes before most constructors of other libraries, and so before their calls.
    // A sanitizer may not be ready to serve libc's functions then.
    if (&sanitizerMark == nullptr && caller >= toWord(__ehdr_start) && caller < toWord(__etext)) {
        exportedNames.start(kMpiFamily);
    }
    const bool patches = patchesFunction(handle, name, caller);
    if (patches && std::string_view(name) == "mmap") {
        mpiPatchesMmap = true;
    }
    const Lookup other = patches ? lookUpGlobally : nextLookup();
    const Lookup chosen = isMpiName(name) ? chooseForMpiName(handle, name, caller) : other;
    errno = savedErrno;
    return chosen;
}

} // namespace stopline::preload

// NOLINTBEGIN(bugprone-reserved-identifier,readability-identifier-naming): libc's name
/// The start-up code of every library refers to this function, and the loader binds it before the library's
/// other functions. ExportedNames makes it an indirect function, whose resolver thus hears of each new
/// library.
STOPLINE_EXPORT void __cxa_finalize(void* module) {
    STOPLINE_NEXT(__cxa_finalize)(module);
}
// NOLINTEND(bugprone-reserved-identifier,readability-identifier-naming)
