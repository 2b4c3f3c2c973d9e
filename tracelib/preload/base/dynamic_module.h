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
    const char* path = nullptr; ///< null: there is none; empty: the program
    Word base = 0;
    std::span<const ElfW(Phdr)> segments;

    /// Null if no segment of this type holds the address.
    [[nodiscard]] const ElfW(Phdr) * segmentAt(Word address, ElfW(Word) type = PT_LOAD) const;
};
[[nodiscard]] LoadedModule moduleAt(Word address);
/// In the order of loading, until a visit fails.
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

class DynamicModule {
  public:
    DynamicModule() = default;
    explicit DynamicModule(const LoadedModule& module);

    [[nodiscard]] const LoadedModule& loaded() const { return m_module; }
    /// The module's definition of any version, or null.
    [[nodiscard]] const Symbol* find(const SymbolName& name) const;
    /// Whether `other` too defines one of this module's symbols for which `counts` returns true.
    [[nodiscard]] bool sharesDefinition(const DynamicModule& other,
                                        bool (*counts)(const Symbol&, std::string_view name)) const;
    /// The part of the symbol table that has all definitions.
    [[nodiscard]] std::span<Symbol> symbols() const;
    [[nodiscard]] std::string_view nameOf(const Symbol& symbol) const { return m_strings + symbol.st_name; }
    [[nodiscard]] Word addressOf(const Symbol& symbol) const {
        return m_module.base + toWord(symbol.st_value);
    }

    /// Visits each word that the loader fills with a symbol's address. `change` returns its new value.
    void changeImports(Call<const Symbol&, Word> change) const;

  private:
    [[nodiscard]] const Symbol* definitionAt(std::uint32_t index, const SymbolName& name) const;
    [[nodiscard]] const Symbol* findByOldHash(const SymbolName& name) const;
    void storeImport(Word slot, Word value) const;

    LoadedModule m_module;
    Symbol* m_symbols = nullptr;
    const char* m_strings = nullptr;
    const std::uint32_t* m_gnuHash = nullptr;
    const std::uint32_t* m_oldHash = nullptr;
    std::span<const ElfW(Rela)> m_relocations[2];
};

} // namespace stopline::preload
