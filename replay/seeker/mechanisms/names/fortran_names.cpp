// Name lookup of Fortran: constructs, use association and host association.
#include "replay/seeker/mechanisms/names/fortran_modules.h"
#include "replay/seeker/mechanisms/names/languages.h"
#include "replay/seeker/mechanisms/names/scoping_units.h"

#include <algorithm>
#include <dwarf.h>
#include <span>

namespace stopline::names {

namespace {

/// Those of a scope that have the name, also in its common blocks.
Entries entitiesNamed(Dwarf_Die scope, std::string_view name) {
    Entries found;
    for (const Dwarf_Die child : contentsOf(scope)) {
        if (isVariable(child) && attributeOf(child, DW_AT_declaration) && !hasValue(child)) {
            continue; // a namelist repeats the variables of other modules
        }
        std::ranges::copy_if(tagOf(child) == DW_TAG_common_block ? childrenOf(child) : Entries{child},
                             std::back_inserter(found), [name](Dwarf_Die one) {
                                 return (isVariable(one) || tagOf(one) == DW_TAG_subprogram) &&
                                        nameOf(one) == name;
                             });
    }
    return found;
}

/// Adds the USE statements that the debug information has. They include those of INCLUDE files.
void addImports(Dwarf_Die scope, ScopingUnit& unit) {
    const auto list = [](ModuleUse& use, Dwarf_Die import) {
        const std::string_view original = nameOf(referenceOf(import, DW_AT_import).value_or(import));
        use.listed.emplace(nameOf(import).empty() ? original : nameOf(import), original);
    };
    for (const Dwarf_Die child : contentsOf(scope)) {
        const auto target = referenceOf(child, DW_AT_import);
        if (target && tagOf(child) == DW_TAG_imported_module) {
            ModuleUse& use = unit.uses[std::string(nameOf(*target))];
            use.whole = true;
            for (const Dwarf_Die renamed : childrenOf(child)) {
                list(use, renamed);
            }
        } else if (const Entries around = target ? scopesAround(*target) : Entries(); !around.empty()) {
            list(unit.uses[std::string(nameOf(around.back()))], child);
        }
    }
}

class FortranLookup {
  public:
    explicit FortranLookup(const Viewpoint& from) : m_from(from), m_modules(from) {}

    Meaning find(const std::string& name) {
        if (const std::size_t colons = name.find("::"); colons != std::string::npos) {
            const auto module = m_modules.find(name.substr(0, colons));
            return module ? inModule(*module, name.substr(colons + 2)).value_or(Meaning()) : Meaning();
        }
        Entries blocks; // of one procedure, with its OpenMP regions
        for (const Entries* scopes : {&m_from.blocks, &m_from.outer}) {
            for (const Dwarf_Die scope : *scopes) {
                blocks.push_back(scope);
                const bool isLast = m_from.outer.empty();
                const bool isProcedure = isFunction(scope) && (isLast || !isRegion(scope));
                std::optional<Meaning> found;
                if (tagOf(scope) == DW_TAG_module) {
                    found = inModule(scope, name);
                } else if (isProcedure) {
                    found = inProcedure(std::exchange(blocks, {}), name);
                }
                if (found) {
                    found->guardedType = m_guardedType;
                    return *found;
                }
            }
        }
        return outOfScope(name);
    }

  private:
    struct Described {
        std::vector<ScopingUnit> units; ///< see readScopingUnits(); never empty
        bool hasSource = false;
    };

    const Described& describe(Dwarf_Die scope) {
        const auto [found, isNew] = m_described.try_emplace(scope.addr);
        Described& described = found->second;
        if (isNew) {
            const std::string path = fileOf(scope);
            if (!m_sources.contains(path)) {
                m_sources.emplace(path, debuginfo::FortranSource::read(path));
            }
            const std::string_view name = nameOf(scope); // a submodule's is PARENT.NAME
            described.units = readScopingUnits(m_sources.at(path), lineOf(scope),
                                               name == "MAIN__" ? "" : name.substr(name.find('.') + 1));
            described.hasSource = !described.units.empty();
            described.units.resize(std::max<std::size_t>(described.units.size(), 1));
            addImports(scope, described.units[0]);
        }
        return described;
    }

    [[nodiscard]] Meaning ofGlobals(const Entries& found) const {
        Meaning meaning = meaningOfGlobals(found);
        if (meaning.kind == Meaning::Kind::Global && m_modules.isForeign(meaning.entry)) {
            return {Meaning::Kind::Elsewhere, {}, meaning.spellings};
        }
        return meaning;
    }

    void collectUsed(const ScopingUnit& unit, const std::string& name, Entries& found) {
        for (const auto& [moduleName, use] : unit.uses) {
            const std::string original = use.nameInModule(name);
            if (original.empty() || !m_visited.emplace(moduleName, original).second) {
                continue;
            }
            const bool isListed = use.listed.contains(name);
            m_isPromised = m_isPromised || isListed;
            const auto module = m_modules.find(moduleName);
            if (!module || !(isListed || describe(*module).units[0].exports(original))) {
                continue;
            }
            const Described& described = describe(*module);
            m_isPromised = m_isPromised || described.units[0].declared.contains(original);
            const std::size_t before = found.size();
            std::ranges::copy(entitiesNamed(*module, original), std::back_inserter(found));
            if (found.size() == before) {
                collectUsed(described.units[0], original, found);
            }
            m_mayBePrivate = m_mayBePrivate || (found.size() > before && !described.hasSource && !isListed);
        }
    }

    /// By use association. Without a module's source, its name may be private and leave an outer one visible.
    std::optional<Meaning> used(const ScopingUnit& unit, const std::string& name) {
        Entries found;
        m_visited.clear();
        m_isPromised = m_mayBePrivate = false;
        collectUsed(unit, name, found);
        if (m_mayBePrivate) {
            std::ranges::copy(found, std::back_inserter(m_doubtful));
            return std::nullopt;
        }
        if (!found.empty()) {
            return besideDoubtful(found);
        }
        return m_isPromised ? std::optional(Meaning{Meaning::Kind::Dropped}) : std::nullopt;
    }

    [[nodiscard]] Meaning besideDoubtful(Entries found) const {
        std::ranges::copy(m_doubtful, std::back_inserter(found));
        return ofGlobals(found);
    }

    /// From inside the module.
    std::optional<Meaning> inModule(Dwarf_Die module, const std::string& name) {
        if (const Entries own = entitiesNamed(module, name); !own.empty()) {
            return besideDoubtful(own);
        }
        const ScopingUnit& unit = describe(module).units[0];
        if (auto found = unit.declared.contains(name) ? Meaning{Meaning::Kind::Dropped} : used(unit, name)) {
            return found;
        }
        const std::size_t dot = nameOf(module).find('.');
        const auto parent = dot != std::string_view::npos
                                ? m_modules.find(std::string(nameOf(module).substr(0, dot)))
                                : std::nullopt;
        return parent ? inModule(*parent, name) : std::nullopt;
    }

    /// The innermost entity of the blocks that is accepted.
    template <typename Filter>
    [[nodiscard]] std::optional<Meaning> inBlocks(const Entries& blocks, const std::string& name,
                                                  const Filter& accepts) const {
        for (const Dwarf_Die block : blocks) {
            const Entries named = entitiesNamed(block, name);
            if (const auto one = std::ranges::find_if(named, accepts); one != named.end()) {
                const bool isOwn = std::ranges::count(m_from.blocks, block.addr, &Dwarf_Die::addr) != 0;
                if (!m_doubtful.empty()) {
                    return besideDoubtful({*one});
                }
                if (!isVariable(*one)) {
                    return Meaning{Meaning::Kind::Other, *one};
                }
                return Meaning{isOwn ? Meaning::Kind::Local : Meaning::Kind::Host, *one};
            }
        }
        return std::nullopt;
    }

    /// The source tells which constructs the line is in, because an optimiser mixes their code.
    std::optional<Meaning> inProcedure(const Entries& blocks, const std::string& name) {
        const Described& described = describe(blocks.back());
        const auto constructs = std::span(described.units).subspan(1);
        const Meaning dropped{Meaning::Kind::Dropped};
        for (std::size_t i = constructs.size(); i-- > 0;) {
            const ScopingUnit& construct = constructs[i];
            if (!construct.covers(m_from.line) || construct.firstLine == m_from.line) {
                continue;
            }
            if (construct.selector == name && m_guardedType.empty()) {
                m_guardedType = originalTypeName(construct.guardAt(m_from.line), described.units[0]);
            }
            if (construct.declared.contains(name)) {
                return inBlocks(blocks, name, [&](Dwarf_Die one) { return construct.covers(lineOf(one)); })
                    .value_or(dropped);
            }
            if (auto found = used(construct, name)) {
                return found;
            }
        }
        const ScopingUnit& unit = described.units[0];
        const auto isOwn = [&](Dwarf_Die one) {
            // A procedure repeats the common blocks of its modules, with names that it may not see.
            const bool isRepeated = attributeOf(one, DW_AT_external) && described.hasSource &&
                                    !unit.includes && !unit.declared.contains(name);
            return !isRepeated && std::ranges::none_of(constructs, [&](const ScopingUnit& other) {
                return m_from.line != 0 && other.declared.contains(name) && other.covers(lineOf(one));
            });
        };
        if (auto found = inBlocks(blocks, name, isOwn)) {
            // An OpenMP region repeats the variables of a common block without their locations.
            const auto isCommon = [&](Dwarf_Die one) {
                return attributeOf(one, DW_AT_external) && isOwn(one);
            };
            return m_from.optimised || hasValue(found->entry)
                       ? found
                       : inBlocks(blocks, name, isCommon).value_or(*found);
        }
        if (name == unit.result && !m_from.optimised) {
            for (const Dwarf_Die one : contentsOf(blocks.back())) {
                if (isVariable(one) && nameOf(one).starts_with("__result")) {
                    return inBlocks(blocks, std::string(nameOf(one)), isVariable);
                }
            }
        }
        return unit.declared.contains(name) ? dropped : used(unit, name);
    }

    /// The procedure, or a scope around it, can rename a type.
    std::string originalTypeName(const std::string& local, const ScopingUnit& procedure) {
        std::vector<const ScopingUnit*> units{&procedure};
        for (const Dwarf_Die scope : m_from.outer) {
            if (isFunction(scope) || tagOf(scope) == DW_TAG_module) {
                units.push_back(&describe(scope).units.front());
            }
        }
        for (const ScopingUnit* unit : units) {
            for (const auto& [module, use] : unit->uses) {
                if (use.listed.contains(local)) {
                    return use.listed.at(local);
                }
            }
        }
        return local;
    }

    /// A module's variable can be named from anywhere if no other module has that name.
    Meaning outOfScope(const std::string& name) {
        if (!m_doubtful.empty()) {
            return ofGlobals(m_doubtful);
        }
        Entries found;
        for (const auto& [moduleName, module] : m_modules.all()) {
            std::ranges::copy_if(entitiesNamed(module, name), std::back_inserter(found), isVariable);
        }
        Meaning meaning = ofGlobals(found);
        meaning.inScope = false;
        return meaning;
    }

    const Viewpoint& m_from;
    FortranModules m_modules;
    std::map<std::string, debuginfo::FortranSource> m_sources;
    std::map<const void*, Described> m_described;
    Entries m_doubtful; ///< they have the name unless they are private
    std::string m_guardedType;

    // Of one call of used().
    std::set<std::pair<std::string, std::string>> m_visited;
    bool m_isPromised = false; ///< the source says that a module provides the name
    bool m_mayBePrivate = false;
};

} // namespace

Meaning resolveInFortran(const Viewpoint& from, std::string_view name) {
    return FortranLookup(from).find(std::string(name));
}

} // namespace stopline::names
