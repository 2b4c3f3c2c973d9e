// A preloaded library comes first in every search for a symbol. So that the program finds what it finds in a
// plain run, this one exports a name only while the function that it wraps is there.
#pragma once

#include "tracelib/format/control/mpi_family.h"
#include "tracelib/preload/base/dynamic_module.h"
#include "tracelib/preload/base/pool.h"
#include "tracelib/preload/features/loader/import_binder.h"

namespace stopline::preload {

/// Hides and reveals symbols in the library's own table in memory. The loader passes over hidden ones. The
/// process has one instance, `exportedNames`.
class ExportedNames {
  public:
    /// Decides for the modules that the program started with, and corrects what the loader has bound in them.
    /// Later calls do nothing. `family` is the one that this library was compiled for.
    void start(trace::MpiFamily family);
    /// Decides again if modules were loaded or unloaded. It runs under the loader's lock, before the new
    /// modules are bound.
    void update();

    /// It is called after each update(), when the new modules have not run yet.
    void (*afterLoad)() = nullptr;
    /// See ImportBinder::wrapLateLocks().
    bool wrapsLateLocks = false;

    [[nodiscard]] const DynamicModule& library() const { return m_library; }
    [[nodiscard]] bool isInLibc(Word address) const { return m_libc.segmentAt(address) != nullptr; }
    [[nodiscard]] static bool isExported(const Symbol* symbol) {
        return symbol != nullptr && symbol->st_other == STV_DEFAULT;
    }

  private:
    using Module = ListedModule;
    using Age = Module::Age;
    struct Changes {
        bool affectNames;
        bool addModules;
    };

    [[nodiscard]] std::span<Module> modules() { return {m_modules.data(), m_count}; }
    Changes listModules(Age age);
    bool markDefiners(std::span<Module> added) const;
    [[nodiscard]] bool deservesExport(const SymbolName& name, std::span<const Module* const> definers) const;
    void examineMpi(std::span<const Module* const> definers);
    void decide();
    void rebind(const DynamicModule& module);

    bool m_started = false;
    trace::MpiFamily m_family = trace::MpiFamily::Unknown;
    bool m_foreignMpi = false; ///< All MPI names stay hidden, because the wrappers would misread its handles.
    DynamicModule m_library;
    LoadedModule m_libc;
    Pool<Module, 64> m_modules; ///< They are in the order of loading.
    std::size_t m_count = 0;
};
extern ExportedNames exportedNames;

} // namespace stopline::preload
