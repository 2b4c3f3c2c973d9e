#include "tracelib/preload/features/loader/import_binder.h"

#include "tracelib/preload/base/mpi_names.h"
#include "tracelib/preload/base/second_wrapper.h"

#include <algorithm>

asm(".hidden __start_stopline_second\n.hidden __stop_stopline_second");

namespace stopline::preload {

// The linker gathers all uses of STOPLINE_SECOND_WRAPPER between these two.
extern SecondWrapper firstSecondWrapper[] asm("__start_stopline_second");
extern SecondWrapper endOfSecondWrappers[] asm("__stop_stopline_second");

namespace {

using ModuleAge = ListedModule::Age;

/// 0 if the name has no second wrapper, or if that already serves another definition.
Word claimSecondWrapper(const DynamicModule& module, const Symbol& definition) {
    SecondWrapper* wrapper =
        std::find_if(firstSecondWrapper, endOfSecondWrappers,
                     [&](const SecondWrapper& one) { return module.nameOf(definition) == one.names[0]; });
    if (wrapper == endOfSecondWrappers) {
        return 0;
    }
    Word wanted[SecondWrapper::kNames] = {};
    for (std::size_t i = 0; i < std::size(wanted) && wrapper->names[i] != nullptr; ++i) {
        const Symbol* symbol = module.find({wrapper->names[i]}, module.versionOf(definition));
        if (symbol == nullptr) {
            return 0;
        }
        wanted[i] = module.functionOf(*symbol);
    }
    if (wrapper->definitions[0] == 0) {
        std::ranges::copy(wanted, wrapper->definitions);
    }
    return std::ranges::equal(wanted, wrapper->definitions) ? wrapper->address() : 0;
}

/// The loader makes no search for a hidden symbol. It adds the symbol's value to the module's base.
void presetImport(const DynamicModule& module, const Symbol& import, Word target) {
    module.changeSymbols({&import, 1}, [&] {
        auto& symbol = const_cast<Symbol&>(import);
        symbol.st_value = std::uint64_t(target - module.loaded().base);
        std::atomic_thread_fence(std::memory_order_release); // another thread may be binding it lazily
        symbol.st_other = STV_HIDDEN;
        return 0;
    });
}

/// Only exported wrappers log the order of dynamic work. Without that, each thread takes other locks in a
/// replay.
bool sharesWorkDynamically(const DynamicModule& module) {
    constexpr std::string_view kParts[] = {"GOMP_loop_", "GOMP_sections", "GOMP_task", "__kmpc_dispatch",
                                           "__kmpc_omp_task"};
    bool shares = false;
    module.changeNewImports([&](const Symbol& import, Word address) {
        const std::string_view name = module.nameOf(import);
        shares = shares || std::ranges::any_of(kParts, [name](auto part) { return name.starts_with(part); });
        return address;
    });
    return shares;
}

} // namespace

template <typename Find>
ImportBinder::Definition ImportBinder::firstDefinition(ModuleAge age, Find find) const {
    for (const ListedModule& module : m_modules) {
        if (const Symbol* symbol = module.definesOurs && module.age == age ? find(module.dynamic) : nullptr) {
            return {&module, symbol};
        }
    }
    return {};
}

ImportBinder::Reference ImportBinder::examine(const DynamicModule& module, const Symbol& import) const {
    const SymbolName name(module.nameOf(import));
    const Symbol* wrapper = import.st_other == STV_DEFAULT ? m_library.find(name) : nullptr;
    // NOLINTNEXTLINE(bugprone-suspicious-stringview-data-usage): names in a string table end with a null
    if (wrapper == nullptr || wrapper->st_other == STV_HIDDEN || isMpiName(name.text.data())) {
        return {};
    }
    const std::string_view version = module.versionOf(import);
    const Definition wrapped =
        firstDefinition(ModuleAge::Start, [&](const DynamicModule& one) { return one.findCurrent(name); });
    Definition plain;
    for (const ModuleAge age : {ModuleAge::Start, ModuleAge::Newest, ModuleAge::Earlier}) {
        if (plain.module == nullptr) {
            plain = firstDefinition(age, [&](const DynamicModule& one) { return one.find(name, version); });
        }
    }
    if (wrapped.module == nullptr || plain.module == nullptr) {
        return {};
    }
    // Before glibc 2.34, libpthread and librt pass some calls on to libc.
    const auto isOfGlibc = [](const Definition& one) {
        return one.module->dynamic.versionOf(*one.symbol).starts_with("GLIBC_");
    };
    const bool fits = plain.module == wrapped.module ? plain.symbol->st_value == wrapped.symbol->st_value
                                                     : isOfGlibc(plain) && isOfGlibc(wrapped);
    if ((fits && wrapper->st_other == STV_DEFAULT) || isDefinedBeforeLibrary(name, version)) {
        return {};
    }
    return {wrapper, plain, fits};
}

bool ImportBinder::isDefinedBeforeLibrary(const SymbolName& name, std::string_view version) const {
    bool found = false;
    forEachModule([&](const LoadedModule& module) {
        if (module.base == m_library.loaded().base) {
            return -1;
        }
        found = found || DynamicModule(module).find(name, version) != nullptr;
        return 0;
    });
    return found;
}

Word ImportBinder::targetOf(const Reference& reference) const {
    if (reference.fitsWrapper) {
        return m_library.addressOf(*reference.wrapper);
    }
    const Word second = claimSecondWrapper(reference.plain.module->dynamic, *reference.plain.symbol);
    return second != 0 ? second : reference.plain.function();
}

/// True for a module that was loaded with RTLD_DEEPBIND. Its start-up code then refers to libc directly.
bool ImportBinder::bypassesLibrary(const DynamicModule& module) const {
    bool bypasses = false;
    module.changeNewImports([&](const Symbol& import, Word address) {
        if (module.nameOf(import) == "__cxa_finalize" && module.loaded().segmentAt(address) == nullptr) {
            bypasses = bypasses || std::ranges::any_of(m_modules, [address](const ListedModule& other) {
                           return other.dynamic.loaded().segmentAt(address) != nullptr;
                       });
        }
        return address;
    });
    return bypasses;
}

void ImportBinder::bindStartModule(const DynamicModule& module) const {
    module.changeImports([&](const Symbol& import, Word address) {
        const Reference reference = examine(module, import);
        if (reference.wrapper == nullptr || reference.plain.module->age != ModuleAge::Start) {
            return address;
        }
        // In a program at a fixed address, the symbol's value is a stub that stands for the function.
        const bool isLazy =
            module.loaded().segmentAt(address) != nullptr && address != module.addressOf(import);
        return isLazy || address == m_library.addressOf(*reference.wrapper) ? targetOf(reference) : address;
    });
}

/// The loader has filled some words already, and would overwrite the others.
void ImportBinder::bindLateModule(const DynamicModule& module) const {
    module.changeNewImports([&](const Symbol& import, Word address) {
        const Reference reference = examine(module, import);
        if (reference.wrapper == nullptr || address != m_library.addressOf(*reference.wrapper)) {
            return address;
        }
        return reference.plain.module->age == ModuleAge::Start ? targetOf(reference)
                                                               : reference.plain.function();
    });
    if (bypassesLibrary(module)) {
        return;
    }
    module.changeNewImports([&](const Symbol& import, Word address) {
        const Reference reference = import.st_shndx == SHN_UNDEF ? examine(module, import) : Reference();
        if (reference.wrapper != nullptr && reference.plain.module->age == ModuleAge::Start) {
            presetImport(module, import, targetOf(reference));
        }
        return address;
    });
}

void ImportBinder::bindAll() const {
    forEachModule([this](const LoadedModule& module) {
        if (module.base == m_library.loaded().base) {
            return -1;
        }
        bindStartModule(DynamicModule(module));
        return 0;
    });
    for (const ListedModule& module : m_modules) {
        module.age == ModuleAge::Start ? bindStartModule(module.dynamic) : bindLateModule(module.dynamic);
    }
}

/// Only the loader knows which late modules a plug-in can see. If one of them has the wanted version, the
/// wrapper is withdrawn from the loader's search, and its other callers are bound here.
void ImportBinder::bindNewest() const {
    bool hasWithdrawn = false;
    for (const ListedModule& module : m_modules) {
        if (module.age != ModuleAge::Newest) {
            continue;
        }
        bool needsBinding = false;
        module.dynamic.changeNewImports([&](const Symbol& import, Word address) {
            const Reference reference = examine(module.dynamic, import);
            needsBinding = needsBinding || reference.wrapper != nullptr;
            if (reference.wrapper != nullptr && reference.wrapper->st_other == STV_DEFAULT &&
                reference.plain.module->age != ModuleAge::Start) {
                m_library.changeSymbols({reference.wrapper, 1}, [&] {
                    const_cast<Symbol*>(reference.wrapper)->st_other = kWithdrawn;
                    return 0;
                });
                hasWithdrawn = true;
            }
            return address;
        });
        if (needsBinding) {
            bindLateModule(module.dynamic);
        }
    }
    if (hasWithdrawn) {
        bindAll();
    }
}

/// Only the loader could choose between two runtimes. A version shows that the module is linked with this
/// one.
ImportBinder::Definition ImportBinder::lateLockOf(const DynamicModule& module, const Symbol& import) const {
    const std::string_view text = module.nameOf(import);
    if (import.st_shndx != SHN_UNDEF ||
        !(text.starts_with("GOMP_") || text.starts_with("omp_") || text.starts_with("__kmpc_"))) {
        return {};
    }
    const SymbolName name(text);
    const std::string_view version = module.versionOf(import);
    const auto defines = [&name](const ListedModule& one) {
        return one.definesOurs && one.dynamic.find(name) != nullptr;
    };
    if (version.empty() || std::ranges::count_if(m_modules, defines) != 1 ||
        isDefinedBeforeLibrary(name, version)) {
        return {};
    }
    const ListedModule& runtime = *std::ranges::find_if(m_modules, defines);
    const Symbol* symbol = runtime.age != ModuleAge::Start ? runtime.dynamic.find(name, version) : nullptr;
    return symbol != nullptr ? Definition{&runtime, symbol} : Definition();
}

void ImportBinder::wrapLateLocks() const {
    for (const ListedModule& listed : m_modules) {
        const DynamicModule& module = listed.dynamic;
        if (listed.age != ModuleAge::Newest) {
            continue;
        }
        module.changeNewImports([&](const Symbol& import, Word address) {
            const Definition lock = lateLockOf(module, import);
            const Word wrapper = lock.module != nullptr && !sharesWorkDynamically(module)
                                     ? claimSecondWrapper(lock.module->dynamic, *lock.symbol)
                                     : 0;
            if (wrapper == 0) {
                return address;
            }
            presetImport(module, import, wrapper);
            return address == lock.function() ? wrapper : address;
        });
    }
}

} // namespace stopline::preload
