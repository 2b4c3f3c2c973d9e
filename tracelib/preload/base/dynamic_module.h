// Reads the dynamic section of a program or library in memory. It neither allocates nor calls the loader, so
// it also works while the loader is relocating.
#pragma once

#include "tracelib/preload/base/function_ref.h"
#include "tracelib/preload/base/kernel.h"

#include <link.h>
#include <span>
#include <string_view>

namespace stopline::preload {

/// A program or library in memory.
struct LoadedModule {
    const char* path = nullptr; ///< It is null if there is no module, and empty for the program.
    Word base = 0;
    std::span<const ElfW(Phdr)> segments;

    /// Returns null if no segment of this type holds the address.
    [[nodiscard]] const ElfW(Phdr) * segmentAt(Word address, ElfW(Word) type = PT_LOAD) const;
};
[[nodiscard]] LoadedModule moduleAt(Word address);
/// Visits the modules in the order of loading, until a visit fails.
void forEachModule(Call<const LoadedModule&> visit);

using Symbol = ElfW(Sym);

/// A name with its hash, for lookups in several modules.
struct SymbolName {
    constexpr SymbolName(std::string_view name) : text(name) {
        for (const char c : name) {
            hash = hash * 33 + static_cast<unsigned char>(c);
        }
    }

    std::string_view text;
    std::uint32_t hash = 5381;
};

/// A view of one module's symbols and relocations. It points into the module, and is valid only while that
/// stays loaded.
class DynamicModule {
  public:
    DynamicModule() = default;
    explicit DynamicModule(const LoadedModule& module);

    [[nodiscard]] const LoadedModule& loaded() const { return m_module; }
    /// Returns the module's definition of any version, or null.
    [[nodiscard]] const Symbol* find(const SymbolName& name) const;
    /// Returns the definition that the loader accepts for a reference to this version, which is empty if it
    /// has none.
    [[nodiscard]] const Symbol* find(const SymbolName& name, std::string_view version) const;
    /// Returns the definition that a new program would be linked with.
    [[nodiscard]] const Symbol* findCurrent(const SymbolName& name) const;
    /// Returns the version of a definition or a reference. The text is empty if it has none.
    [[nodiscard]] std::string_view versionOf(const Symbol& symbol) const;
    /// Whether `other` too defines one of this module's symbols for which `counts` returns true.
    [[nodiscard]] bool sharesDefinition(const DynamicModule& other,
                                        bool (*counts)(const Symbol&, std::string_view name)) const;
    /// Returns the part of the symbol table that has all definitions.
    [[nodiscard]] std::span<Symbol> symbols() const;
    [[nodiscard]] std::string_view nameOf(const Symbol& symbol) const { return m_strings + symbol.st_name; }
    [[nodiscard]] Word addressOf(const Symbol& symbol) const {
        return m_module.base + toWord(symbol.st_value);
    }
    /// Works like addressOf(), but asks the resolver of an indirect function.
    [[nodiscard]] Word functionOf(const Symbol& symbol) const;

    /// Visits each word that the loader fills with a symbol's address. `change` returns its new value.
    void changeImports(Call<const Symbol&, Word> change) const;
    /// Does the same for a module that the loader may still be relocating. Changed pages stay writable.
    void changeNewImports(Call<const Symbol&, Word> change) const;
    /// `change` may write to these symbols of the module.
    void changeSymbols(std::span<const Symbol> symbols, Call<> change) const;

  private:
    [[nodiscard]] const Symbol* findIf(const SymbolName& name, Call<const Symbol&> accepts) const;
    [[nodiscard]] ElfW(Half) versionNumberOf(const Symbol& symbol) const;
    [[nodiscard]] const Symbol* definitionAt(std::uint32_t index, const SymbolName& name) const;
    [[nodiscard]] const Symbol* findByOldHash(const SymbolName& name, Call<const Symbol&> accepts) const;
    void visitImports(Call<const Symbol&, Word> change, bool seals) const;
    void storeImport(Word slot, Word value, bool seals) const;

    LoadedModule m_module;
    Symbol* m_symbols = nullptr;
    const char* m_strings = nullptr;
    const std::uint32_t* m_gnuHash = nullptr;
    const std::uint32_t* m_oldHash = nullptr;
    const ElfW(Half) * m_versionNumbers = nullptr; ///< There is one for each symbol.
    const ElfW(Verdef) * m_definedVersions = nullptr;
    const ElfW(Verneed) * m_neededVersions = nullptr;
    std::span<const ElfW(Rela)> m_relocations[2];
};

} // namespace stopline::preload
