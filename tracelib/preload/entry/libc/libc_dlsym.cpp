// dlsym, for the lookups that must not simply find this library: MPI's names, and the functions that MPI
// patches.
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/library_heap.h"
#include "tracelib/preload/base/mpi_names.h"
#include "tracelib/preload/entry/libc/memory_hooks.h"
#include "tracelib/preload/features/checks/bypass_watch.h"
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
    lookUpGlobally(nullptr, "dlsym"); // like every lookup that succeeds, it clears dlerror()
    const DynamicModule& library = exportedNames.library();
    return fromWord<void*>(library.addressOf(*library.find({name})));
}

/// PMPI_X, for either C name of a wrapper.
struct ProfilingName {
    explicit ProfilingName(std::string_view name) {
        name.remove_prefix(name.starts_with('P') ? 1 : 0);
        name.copy(text + 1, sizeof text - 2);
    }
    [[nodiscard]] SymbolName profiling() const { return {text}; }
    [[nodiscard]] SymbolName plain() const { return {text + 1}; }

    char text[64] = {'P'};
};

/// The first definition in a module that was loaded after this one, or 0.
Word definitionBehind(const LoadedModule& start, const SymbolName& name) {
    Word found = 0;
    bool behind = false;
    forEachModule([&](const LoadedModule& loaded) {
        const DynamicModule module(loaded);
        if (const Symbol* symbol = behind ? module.find(name) : nullptr) {
            found = module.addressOf(*symbol);
        }
        behind = behind || loaded.base == start.base;
        return found != 0 ? -1 : 0;
    });
    return found;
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

/// The result depends on the caller's place among the modules, so only libc can find it.
Lookup chooseForNext(const LoadedModule& caller, const ProfilingName& name) {
    const DynamicModule& library = exportedNames.library();
    const DynamicModule tool(caller);
    if (tool.find(name.profiling()) != nullptr) {
        return nextLookup(); // the wrapper calls this layer
    }
    // A profiling tool has its own MPI_X, and asks for the function behind it. The call must still be traced.
    if (tool.find(name.plain()) != nullptr && !ExportedNames::isExported(library.find(name.plain()))) {
        return lookUpWrapper;
    }
    if (belongsToMpi(tool, name.plain().text)) {
        return nextLookup();
    }
    const Word next = definitionBehind(caller, name.profiling());
    // In a plug-in it searches the dependencies, which may have been loaded earlier.
    if (next != 0 ? library.loaded().segmentAt(next) == nullptr : dependsOnDefinition(caller, name.text)) {
        bypassWatch.note(caller, name.text);
    }
    return nextLookup();
}

/// A library's handle does not lead to this library. The wrapper stands in for `found` only if it calls that
/// very function. So a layer that forwards to MPI never gets the wrapper that has called it.
Lookup chooseForHandle(Word found, const LoadedModule& caller, const ProfilingName& name) {
    // Loaders ask several libraries for their versions before they choose one. A wrapper would keep the
    // first.
    if (name.plain().text.ends_with("_version") || belongsToMpi(DynamicModule(caller), name.plain().text)) {
        return nextLookup();
    }
    const Word global = toWord(lookUpGlobally(nullptr, name.text));
    if (found == definitionBehind(exportedNames.library().loaded(), name.profiling()) &&
        (global == 0 || global == found)) {
        return lookUpWrapper;
    }
    if (DynamicModule(moduleAt(found)).find(name.profiling()) != nullptr) {
        bypassWatch.note(caller, name.text);
    }
    return nextLookup();
}

[[gnu::noinline]] Lookup chooseForMpiName(void* handle, const char* name, Word caller) {
    const LibraryScope scope;
    exportedNames.start(kMpiFamily); // the constructor of another library may ask
    const DynamicModule& library = exportedNames.library();
    const Symbol* own = library.find({name});
    if (own == nullptr || library.loaded().segmentAt(caller) != nullptr) {
        return nextLookup();
    }
    // The Fortran layers call the C functions, so their calls are recorded in any case.
    const ProfilingName names(name);
    const bool isWrapped = !isFortranName(name) && ExportedNames::isExported(library.find(names.profiling()));
    if (handle == RTLD_NEXT) {
        return isWrapped ? chooseForNext(moduleAt(caller), names) : nextLookup();
    }
    const Word found = toWord(nextLookup()(handle, name));
    if (isWrapped && handle != RTLD_DEFAULT && found != 0 && found != library.addressOf(*own)) {
        return chooseForHandle(found, moduleAt(caller), names);
    }
    // The wrapper is global even if MPI is private to a plug-in.
    const bool findsWrapper = ExportedNames::isExported(own) && found == library.addressOf(*own);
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
    if (handle != RTLD_NEXT) {
        bypassWatch.examineDeepBindings();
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
