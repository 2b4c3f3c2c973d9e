// Name lookup of C and C++: blocks, classes with their bases, namespaces, and `using`.
#include "gdbmi/source/source_file.h"
#include "replay/seeker/mechanisms/names/block_extent.h"
#include "replay/seeker/mechanisms/names/languages.h"
#include "replay/seeker/mechanisms/names/statics.h"

#include <algorithm>
#include <dwarf.h>
#include <filesystem>
#include <span>

namespace stopline::names {

namespace {

/// A namespace or class, from the outermost name on. Unnamed and inline namespaces are left out.
using ScopePath = std::vector<std::string_view>;

constexpr int kDeepestNesting = 64;

/// Its names are visible in the scope around it.
bool isTransparent(Dwarf_Die die) {
    return tagOf(die) == DW_TAG_namespace
               ? nameOf(die).empty() || attributeOf(die, DW_AT_export_symbols)
               : tagOf(die) == DW_TAG_enumeration_type && !attributeOf(die, DW_AT_enum_class);
}

/// What a using-declaration, a using-directive or an alias stands for.
Dwarf_Die imported(Dwarf_Die die) {
    for (int left = kDeepestNesting; left > 0 && dwarf_hasattr(&die, DW_AT_import) != 0; --left) {
        die = referenceOf(die, DW_AT_import).value_or(die);
    }
    return die;
}

std::string_view declaredName(Dwarf_Die die) {
    return tagOf(die) == DW_TAG_imported_declaration && nameOf(die).empty() ? nameOf(imported(die))
                                                                            : nameOf(die);
}

ScopePath pathOf(const Entries& scopes) {
    ScopePath path;
    for (const Dwarf_Die scope : scopes) {
        if (tagOf(scope) == DW_TAG_namespace && !isTransparent(scope)) {
            path.insert(path.begin(), nameOf(scope));
        }
    }
    return path;
}

/// Adds the declarations that `accepts`, from the scope at `path` below `scope`.
template <typename Filter>
void collectDeclarations(Dwarf_Die scope, std::span<const std::string_view> path, const Filter& accepts,
                         Entries& found, int depth = 0) {
    for (Dwarf_Die child : depth < kDeepestNesting ? contentsOf(scope) : Entries()) {
        const int tag = tagOf(child);
        if (isTransparent(child) || tag == DW_TAG_imported_unit) {
            collectDeclarations(imported(child), path, accepts, found, depth + 1);
        }
        if (path.empty()) {
            if (tag != DW_TAG_label && tag != DW_TAG_inlined_subroutine && tag != DW_TAG_GNU_call_site &&
                dwarf_hasattr(&child, DW_AT_specification) == 0 && accepts(child)) {
                found.push_back(child);
            }
        } else if (tag != DW_TAG_subprogram && nameOf(child) == path[0]) {
            collectDeclarations(imported(child), path.subspan(1), accepts, found, depth + 1);
        }
    }
}

class CLookup {
  public:
    CLookup(const Viewpoint& from, std::string_view name)
        : m_from(from), m_unit(unitOf(declarationOf(from.blocks.back()))), m_rooted(name.starts_with("::")),
          m_name(name.substr(m_rooted ? 2 : 0)) {
        for (std::size_t end = 0; (end = m_name.find("::")) != std::string_view::npos;
             m_name.remove_prefix(end + 2)) {
            m_prefix.push_back(m_name.substr(0, end));
        }
        m_file = debuginfo::declaredFileOf(from.blocks.back());
        for (const Dwarf_Die host : from.outer) { // of a lambda or an OpenMP region
            m_file = m_file.empty() && isFunction(host) ? debuginfo::declaredFileOf(host) : m_file;
        }
    }

    /// An optimiser mixes the code of blocks, and GCC describes a lambda outside of its block. So a variable
    /// of a block that does not have the address can be in scope too.
    Meaning find() {
        using enum Meaning::Kind;
        Meaning found = byAddress();
        const bool isLocal = (found.kind == Local || found.kind == Host) && !isLater(found.entry) &&
                             isOpen(found.entry).value_or(true);
        int latest = isLocal ? lineOf(found.entry) : 0;
        Entries functions{m_from.blocks.back()};
        if (!isLocal || latest != 0) { // a captured variable has no line
            std::ranges::copy_if(m_from.outer, std::back_inserter(functions), isFunction);
        }
        for (const Dwarf_Die function : m_rooted || !m_prefix.empty() ? Entries() : functions) {
            const bool isOwn = function.addr == functions[0].addr;
            for (const Dwarf_Die one : inNestedBlocks(function)) {
                if (lineOf(one) > latest && lineOf(one) < m_from.line && isOpen(one).value_or(false)) {
                    latest = lineOf(one);
                    found = {isOwn ? Dropped : Host, one};
                }
            }
        }
        return found;
    }

  private:
    /// The source says whether a local variable's block reaches the line. Plain code needs no source.
    std::optional<bool> isOpen(Dwarf_Die variable) {
        if ((!m_from.optimised && std::ranges::none_of(m_from.outer, isFunction)) || m_from.line == 0 ||
            tagOf(variable) != DW_TAG_variable || m_file.empty() ||
            debuginfo::declaredFileOf(variable) != m_file) {
            return std::nullopt;
        }
        if (m_tokens.empty()) {
            m_tokens = source::scanC(source::readText(fileOf(variable)));
        }
        const auto last = lastLineOfScope(m_tokens, lineOf(variable), m_name);
        return last ? std::optional(m_from.line <= *last) : std::nullopt;
    }

    [[nodiscard]] Entries inNestedBlocks(Dwarf_Die scope, int depth = 0) const {
        Entries found;
        for (const Dwarf_Die child : depth < kDeepestNesting ? contentsOf(scope) : Entries()) {
            if (tagOf(child) == DW_TAG_lexical_block) {
                std::ranges::copy(inNestedBlocks(child, depth + 1), std::back_inserter(found));
            } else if (depth > 0 && isVariable(child) && nameOf(child) == m_name &&
                       !attributeOf(child, DW_AT_declaration)) {
                found.push_back(child);
            }
        }
        return found;
    }

    Meaning byAddress() {
        for (const Entries* scopes : {&m_from.blocks, &m_from.outer}) {
            for (const Dwarf_Die scope : m_rooted ? Entries() : *scopes) {
                const auto kind = scopes == &m_from.blocks ? Meaning::Kind::Local : Meaning::Kind::Host;
                if (tagOf(scope) == DW_TAG_namespace) {
                    continue;
                }
                if (const auto found = isClass(scope) ? inClass(scope) : inBlock(scope, kind)) {
                    return *found;
                }
            }
        }
        for (ScopePath path = m_rooted ? ScopePath() : pathOf(m_from.outer);; path.pop_back()) {
            if (const Entries found = visibleIn(path); !found.empty()) {
                const Meaning meaning = meaningOfGlobals(found);
                return meaning.kind == Meaning::Kind::Other ? m_later.value_or(meaning) : meaning;
            }
            if (path.empty()) {
                return m_later ? *m_later : outOfScope();
            }
        }
    }

    /// It is declared after the line.
    [[nodiscard]] bool isLater(Dwarf_Die die) const {
        return m_from.line != 0 && lineOf(die) > m_from.line && tagOf(die) != DW_TAG_formal_parameter &&
               debuginfo::declaredFileOf(die) == m_file;
    }

    [[nodiscard]] Entries named(Dwarf_Die scope, ScopePath path = {}) const {
        path.insert(path.end(), m_prefix.begin(), m_prefix.end());
        Entries found;
        collectDeclarations(
            scope, path, [this](Dwarf_Die die) { return declaredName(die) == m_name; }, found);
        return found;
    }

    /// Notes the namespaces that a scope uses, and those that they use.
    void addDirectives(Dwarf_Die scope, const ScopePath& path) {
        Entries directives;
        collectDeclarations(
            scope, path, [](Dwarf_Die die) { return tagOf(die) == DW_TAG_imported_module; }, directives);
        for (const Dwarf_Die directive : directives) {
            Entries scopes = scopesAround(imported(directive));
            scopes.insert(scopes.begin(), imported(directive));
            // In a function, GCC gives a directive the last line of its block.
            if (const ScopePath used = pathOf(scopes);
                std::ranges::count(m_used, used) == 0 && (scope.addr != m_unit.addr || !isLater(directive))) {
                m_used.push_back(used);
                addDirectives(m_unit, used);
            }
        }
    }

    std::optional<Meaning> inBlock(Dwarf_Die block, Meaning::Kind kind) {
        for (const Dwarf_Die one : named(block)) {
            if (!isVariable(one) || attributeOf(one, DW_AT_declaration) || !m_prefix.empty()) {
                if (!isClass(one)) { // a variable hides a structure's tag
                    return tagOf(one) == DW_TAG_enumerator ? Meaning{kind, one}
                                                           : meaningOfGlobals({imported(one)});
                }
            } else if (!isLater(one) && isOpen(one).value_or(true)) {
                return Meaning{kind, one};
            } else if (!m_later) {
                m_later = {kind, one};
            }
        }
        addDirectives(block, {});
        return std::nullopt;
    }

    [[nodiscard]] Meaning staticMemberInOtherUnits(Dwarf_Die type) const {
        ScopePath path = pathOf(scopesAround(type));
        path.push_back(nameOf(type));
        Entries found;
        for (const Dwarf_Die unit : debuginfo::unitsOf(m_from.dwarf)) {
            std::ranges::copy_if(named(unit, path), std::back_inserter(found), [&](Dwarf_Die one) {
                return attributeOf(one, DW_AT_external) &&
                       qualifiedNameOf(one).starts_with(qualifiedNameOf(type));
            });
        }
        return found.empty() ? Meaning{Meaning::Kind::Dropped} : meaningOfGlobals(found);
    }

    /// The result is Unknown if the unit lacks the members of a class.
    [[nodiscard]] std::optional<Meaning> inClass(Dwarf_Die type, int depth = 0) const {
        if (const Entries found = named(type); !found.empty()) {
            const Dwarf_Die one = imported(found[0]);
            return tagOf(one) == DW_TAG_member && !attributeOf(one, DW_AT_declaration)
                       ? Meaning{Meaning::Kind::Member, one}
                       : meaningOfGlobals({one});
        }
        if (dwarf_hasattr(&type, DW_AT_declaration) != 0 || depth == kDeepestNesting) {
            return Meaning();
        }
        if (m_prefix.empty() && declaresStaticMember(type, m_name)) {
            return staticMemberInOtherUnits(type);
        }
        for (const Dwarf_Die child : childrenOf(type)) {
            const bool lendsNames = tagOf(child) == DW_TAG_inheritance ||
                                    (tagOf(child) == DW_TAG_member && nameOf(child).empty());
            const auto inner = lendsNames ? debuginfo::plainTypeOf(child) : std::nullopt;
            if (auto found = inner ? inClass(*inner, depth + 1) : std::nullopt) {
                return found;
            }
        }
        return std::nullopt;
    }

    /// A unit lacks the declarations that it does not use. So those from the headers of other units count
    /// too.
    Entries inNamespace(const ScopePath& path) {
        Entries found = named(m_unit, path);
        std::erase_if(found, [this](Dwarf_Die one) {
            if (isLater(one) && isVariable(one) && !m_later) {
                m_later = meaningOfGlobals({one});
            }
            return isLater(one);
        });
        const bool searchesOthers = found.empty() && (path.empty() || path[0] != "std");
        for (const Dwarf_Die unit : searchesOthers ? debuginfo::unitsOf(m_from.dwarf) : Entries()) {
            std::ranges::copy_if(named(unit, path), std::back_inserter(found), [&](Dwarf_Die one) {
                return isVariable(one) && attributeOf(one, DW_AT_external) &&
                       dwarf_hasattr(&one, DW_AT_abstract_origin) == 0 &&
                       std::filesystem::path(debuginfo::declaredFileOf(one)).filename() !=
                           std::filesystem::path(nameOf(unit)).filename();
            });
        }
        std::ranges::transform(found, found.begin(), imported);
        return found;
    }

    /// The names of a used namespace appear in the innermost namespace that contains both it and the
    /// directive.
    Entries visibleIn(const ScopePath& path) {
        addDirectives(m_unit, path);
        Entries found = inNamespace(path);
        for (const ScopePath& used : m_rooted && !found.empty() ? std::vector<ScopePath>() : m_used) {
            if (used.size() > path.size() && std::equal(path.begin(), path.end(), used.begin())) {
                std::ranges::copy(inNamespace(used), std::back_inserter(found));
            }
        }
        return found;
    }

    void collectFromNamespaces(Dwarf_Die scope, Entries& found, int depth = 0) const {
        for (const Dwarf_Die child : depth < kDeepestNesting ? childrenOf(scope) : Entries()) {
            if (tagOf(child) == DW_TAG_namespace && nameOf(child) != "std" &&
                !nameOf(child).starts_with("__")) {
                std::ranges::copy_if(named(child), std::back_inserter(found), isVariable);
                collectFromNamespaces(child, found, depth + 1);
            }
        }
    }

    /// The variables of other files and namespaces can be named from anywhere. An external one comes first.
    [[nodiscard]] Meaning outOfScope() const {
        Entries found;
        for (const Dwarf_Die unit : debuginfo::unitsOf(m_from.dwarf)) {
            std::ranges::copy_if(named(unit), std::back_inserter(found), [](Dwarf_Die one) {
                return isVariable(one) && dwarf_hasattr(&one, DW_AT_abstract_origin) == 0;
            });
        }
        for (const Dwarf_Die unit :
             found.empty() && !m_rooted ? debuginfo::unitsOf(m_from.dwarf) : Entries()) {
            collectFromNamespaces(unit, found);
        }
        const auto isPrivate = [](Dwarf_Die one) { return !attributeOf(one, DW_AT_external); };
        if (!std::ranges::all_of(found, isPrivate)) {
            std::erase_if(found, isPrivate);
        }
        Meaning meaning = meaningOfGlobals(found);
        meaning.inScope = false;
        return meaning;
    }

    const Viewpoint& m_from;
    Dwarf_Die m_unit;
    bool m_rooted; ///< the name begins with ::
    std::string_view m_name;
    ScopePath m_prefix;
    std::string_view m_file;
    std::vector<source::Token> m_tokens; ///< of that file, on demand
    std::vector<ScopePath> m_used;
    std::optional<Meaning>
        m_later; ///< a variable that is not in scope at the line; it is taken if there is no other
};

} // namespace

Meaning resolveInC(const Viewpoint& from, std::string_view name) {
    return CLookup(from, name).find();
}

} // namespace stopline::names
