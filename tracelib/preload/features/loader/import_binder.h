// The loader binds every version of a name to this library's wrapper, which calls the current version in the
// first library behind it. ImportBinder corrects the references for which a plain run finds another
// definition.
#pragma once

#include "tracelib/preload/base/dynamic_module.h"

namespace stopline::preload {

/// A module behind this library.
struct ListedModule {
    enum class Age : std::uint8_t { Start, Earlier, Newest };

    DynamicModule dynamic;
    std::uint64_t identity;
    Age age;
    bool definesOurs;
};

/// Does one round of that correction. ExportedNames makes it as a temporary, and owns the modules that it
/// refers to.
class ImportBinder {
  public:
    /// `modules` are in the order of loading.
    ImportBinder(const DynamicModule& library, std::span<const ListedModule> modules)
        : m_library(library), m_modules(modules) {}

    /// Corrects the program and all its libraries.
    void bindAll() const;
    /// Corrects the modules of the latest dlopen, which the loader is about to relocate.
    void bindNewest() const;
    /// Gives those modules the second wrappers for the locks of an OpenMP runtime from dlopen, as in Python.
    void wrapLateLocks() const;

    /// The visibility of a wrapper that only this class binds. The loader passes over it.
    static constexpr unsigned char kWithdrawn = STV_INTERNAL;

  private:
    struct Definition {
        const ListedModule* module = nullptr; ///< Null means that there is none.
        const Symbol* symbol = nullptr;

        [[nodiscard]] Word function() const { return module->dynamic.functionOf(*symbol); }
    };
    /// A module's use of a wrapped name.
    struct Reference {
        const Symbol* wrapper = nullptr; ///< Null means that the loader's choice is right.
        Definition plain;                ///< This is the definition in a run without this library.
        bool fitsWrapper = false;
    };

    template <typename Find>
    [[nodiscard]] Definition firstDefinition(ListedModule::Age age, Find find) const;
    [[nodiscard]] Reference examine(const DynamicModule& module, const Symbol& import) const;
    [[nodiscard]] bool isDefinedBeforeLibrary(const SymbolName& name, std::string_view version) const;
    [[nodiscard]] Word targetOf(const Reference& reference) const;
    [[nodiscard]] Definition lateLockOf(const DynamicModule& module, const Symbol& import) const;
    [[nodiscard]] bool bypassesLibrary(const DynamicModule& module) const;
    void bindStartModule(const DynamicModule& module) const;
    void bindLateModule(const DynamicModule& module) const;

    const DynamicModule& m_library;
    std::span<const ListedModule> m_modules;
};

} // namespace stopline::preload
