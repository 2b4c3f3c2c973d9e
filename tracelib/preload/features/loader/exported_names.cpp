#include "tracelib/preload/features/loader/exported_names.h"

#include "tracelib/format/control/exports.h"
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/library_heap.h"
#include "tracelib/preload/base/mpi_names.h"

#include <algorithm>
#include <cstdio>
#include <utility>

// NOLINTNEXTLINE(bugprone-reserved-identifier): libc's, which no header declares outside of its namespace
extern "C" void __cxa_finalize(void* module);

namespace stopline::preload {

constinit ExportedNames exportedNames{};

namespace {

void finalizeModule(void* module) {
    STOPLINE_NEXT(__cxa_finalize)(module);
}

auto resolveFinalize() {
    exportedNames.update();
    if (exportedNames.afterLoad != nullptr) {
        exportedNames.afterLoad();
    }
    return &finalizeModule;
}

void reportForeignMpi(const char* path, trace::MpiFamily family, trace::MpiFamily expected) {
    char line[1024];
    const int length =
        family == trace::MpiFamily::Unknown
            ? std::snprintf(line, sizeof line,
                            "stopline: %.800s is an unknown MPI; its calls are not recorded\n", path)
            : std::snprintf(
                  line, sizeof line,
                  "stopline: the module for %s was loaded, but the program uses %.800s; its calls are not "
                  "recorded. Set %s=%s\n",
                  trace::moduleNameOf(expected), path, trace::kMpiVariable, trace::moduleNameOf(family));
    kernel(SYS_write, 2, line, length);
}

bool wrapsFunction(const Symbol& symbol, std::string_view name) {
    return symbol.st_shndx != SHN_UNDEF && ELF64_ST_TYPE(symbol.st_info) == STT_FUNC &&
           !name.starts_with(trace::kExportPrefix);
}

} // namespace

void ExportedNames::start(trace::MpiFamily family) {
    if (std::exchange(m_started, true)) {
        return;
    }
    const LibraryScope scope;
    m_family = family;
    m_library = DynamicModule(moduleAt(toWord(this)));
    listModules(Age::Start);
    for (const Module& module : modules()) {
        m_libc = module.dynamic.find({"gnu_get_libc_version"}) != nullptr ? module.dynamic.loaded() : m_libc;
    }
    decide();
    forEachModule([this](const LoadedModule& module) {
        if (module.base != m_library.loaded().base) {
            rebind(DynamicModule(module));
        }
        return 0;
    });
    ImportBinder(m_library, modules()).bindAll();
    m_library.changeSymbols(m_library.symbols(), [this] {
        Symbol& hook = *const_cast<Symbol*>(m_library.find({"__cxa_finalize"}));
        hook.st_value = std::uint64_t(toWord(&resolveFinalize) - m_library.loaded().base);
        hook.st_info = ELF64_ST_INFO(STB_GLOBAL, STT_GNU_IFUNC);
        return 0;
    });
}

void ExportedNames::update() {
    const LibraryScope scope;
    const Changes changes = listModules(Age::Newest);
    if (changes.affectNames) {
        decide();
    }
    if (changes.addModules) {
        ImportBinder(m_library, modules()).bindNewest();
    }
    if (changes.addModules && wrapsLateLocks) {
        ImportBinder(m_library, modules()).wrapLateLocks();
    }
}

/// The loader appends new modules to its list, so the known ones come first and keep their order.
ExportedNames::Changes ExportedNames::listModules(Age age) {
    const std::size_t known = m_count;
    std::size_t next = 0;
    std::size_t kept = 0;
    bool behindLibrary = false;
    const auto definers = [this] { return std::ranges::count(modules(), true, &Module::definesOurs); };
    const auto definersBefore = definers();
    m_count = 0;
    forEachModule([&](const LoadedModule& module) {
        if (!behindLibrary) {
            behindLibrary = module.base == m_library.loaded().base;
            return 0;
        }
        const std::uint64_t identity = std::uint64_t(toWord(module.segments.data())) << 16U ^
                                       std::uint64_t(toWord(module.path)) ^ SymbolName(module.path).hash;
        while (next < known && m_modules[next].identity != identity) {
            ++next;
        }
        if (next < known) {
            m_modules[m_count++] = m_modules[next++];
            kept = m_count;
        } else if (m_modules.reserve(m_count + 1)) {
            m_modules[m_count++] = {DynamicModule(module), identity, age, false};
        }
        return 0;
    });
    bool changed = definers() != definersBefore;
    if (kept == m_count) {
        return {changed, false};
    }
    for (Module& module : modules().first(kept)) {
        if (module.age == Age::Newest) {
            module.age = Age::Earlier;
            changed = changed || module.definesOurs;
        }
    }
    return {markDefiners(modules().subspan(kept)) || changed, true};
}

bool ExportedNames::markDefiners(std::span<Module> added) const {
    for (Module& module : added) {
        module.definesOurs = m_library.sharesDefinition(module.dynamic, wrapsFunction);
    }
    return std::ranges::any_of(added, &Module::definesOurs);
}

/// The modules of the start are searched first. The others may be private to a plug-in, and are searched only
/// for the modules that were loaded with them or that depend on them.
bool ExportedNames::deservesExport(const SymbolName& name, std::span<const Module* const> definers) const {
    // NOLINTNEXTLINE(bugprone-suspicious-stringview-data-usage): names in a string table end with a null
    const bool ofMpi = isMpiName(name.text.data());
    if (ofMpi && m_foreignMpi) {
        return false;
    }
    bool inMpi = false;
    bool inProgram = false;
    for (const Module* module : definers) {
        if (module->dynamic.find(name) == nullptr) {
            continue;
        }
        // Of the other wrapped libraries, only libstdc++ can be loaded late.
        const bool wrapped = ofMpi ? belongsToMpi(module->dynamic, name.text)
                                   : module->age == Age::Start || name.text.starts_with("_Z");
        if (module->age != Age::Earlier) {
            return wrapped;
        }
        (wrapped ? inMpi : inProgram) = true;
    }
    // A hidden Fortran name only loses the call's line, but a hidden C name loses the call.
    return inMpi && !(inProgram && isFortranName(name.text));
}

/// A profiling layer may define PMPI_Init too, so one library of the right family is enough.
void ExportedNames::examineMpi(std::span<const Module* const> definers) {
    const Module* foreign = nullptr;
    trace::MpiFamily foreignFamily = trace::MpiFamily::Unknown;
    for (const Module* module : definers) {
        const auto defines = [module](const char* name) { return module->dynamic.find({name}) != nullptr; };
        if (defines("PMPI_Init")) {
            foreign = module;
            foreignFamily = trace::familyOf(module->dynamic.loaded().path, defines);
            if (foreignFamily == m_family) {
                return;
            }
        }
    }
    // The debugger reports an unknown MPI that the program is linked with.
    if (foreign != nullptr && !std::exchange(m_foreignMpi, true) &&
        (foreign->age != Age::Start || foreignFamily != trace::MpiFamily::Unknown)) {
        reportForeignMpi(foreign->dynamic.loaded().path, foreignFamily, m_family);
    }
}

void ExportedNames::decide() {
    constexpr std::size_t kMostDefiners = 64;
    const Module* definers[kMostDefiners];
    std::size_t count = 0;
    for (const Module& module : modules()) {
        if (module.definesOurs && count < kMostDefiners) {
            definers[count++] = &module;
        }
    }
    examineMpi({definers, count});
    m_library.changeSymbols(m_library.symbols(), [&] {
        for (Symbol& symbol : m_library.symbols()) {
            if (const SymbolName name(m_library.nameOf(symbol)); wrapsFunction(symbol, name.text)) {
                const bool exported = deservesExport(name, {definers, count});
                if (exported != isExported(&symbol) && symbol.st_other != ImportBinder::kWithdrawn) {
                    symbol.st_other = exported ? STV_DEFAULT : STV_HIDDEN;
                }
            }
        }
        return 0;
    });
}

void ExportedNames::rebind(const DynamicModule& module) {
    module.changeImports([&](const Symbol& import, Word address) {
        if (m_library.loaded().segmentAt(address) == nullptr) {
            return address;
        }
        const SymbolName name(module.nameOf(import));
        if (isExported(m_library.find(name))) {
            return address;
        }
        for (const Module& other : modules()) {
            if (const Symbol* definition = other.dynamic.find(name)) {
                return other.dynamic.functionOf(*definition);
            }
        }
        return ELF64_ST_BIND(import.st_info) == STB_WEAK ? 0 : address;
    });
}

} // namespace stopline::preload
