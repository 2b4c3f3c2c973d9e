#include "replay/seeker/mechanisms/names/languages.h"
#include "replay/seeker/mechanisms/names/statics.h"

#include <algorithm>
#include <dwarf.h>
#include <filesystem>
#include <map>

namespace stopline::names {

namespace {

/// `common` is the symbol of the variable's common block, which procedures describe again.
std::optional<Dwarf_Die> definitionIn(Dwarf_Die scope, Dwarf_Die global, std::string_view common,
                                      int depth = 0) {
    constexpr int kDeepest = 64;
    for (const Dwarf_Die child : depth < kDeepest ? childrenOf(scope) : Entries()) {
        const int tag = tagOf(child);
        if (tag == DW_TAG_variable && nameOf(child) == nameOf(global) && hasValue(child)) {
            const bool isSame =
                !common.empty()
                    ? tagOf(scope) == DW_TAG_common_block
                    : declarationOf(child).addr == declarationOf(global).addr ||
                          (attributeOf(child, DW_AT_external) && attributeOf(global, DW_AT_external) &&
                           (symbolOf(global) != nameOf(global)
                                ? symbolOf(child) == symbolOf(global)
                                : qualifiedNameOf(child) == qualifiedNameOf(global)));
            if (isSame) {
                return child;
            }
        } else if (tag == DW_TAG_namespace || tag == DW_TAG_module ||
                   (!common.empty() && (tag == DW_TAG_subprogram ||
                                        (tag == DW_TAG_common_block && symbolOf(child) == common)))) {
            if (const auto found = definitionIn(child, global, common, depth + 1)) {
                return found;
            }
        }
    }
    return std::nullopt;
}

} // namespace

Meaning resolve(const Viewpoint& from, std::string_view name) {
    Meaning meaning{};
    if (!from.blocks.empty()) {
        meaning = from.fortran ? resolveInFortran(from, name) : resolveInC(from, name);
    }
    const bool isLocal = meaning.kind == Meaning::Kind::Local || meaning.kind == Meaning::Kind::Host;
    return isLocal ? withTrueAddress(from, meaning) : meaning;
}

std::optional<Dwarf_Die> definitionOf(const Viewpoint& from, Dwarf_Die global) {
    if (hasValue(global)) {
        return global;
    }
    const Entries scopes = scopesAround(global);
    const std::string_view common =
        !scopes.empty() && tagOf(scopes[0]) == DW_TAG_common_block ? symbolOf(scopes[0]) : "";
    Entries units = debuginfo::unitsOf(from.dwarf);
    units.insert(units.begin(), unitOf(global));
    for (const Dwarf_Die unit : units) {
        if (const auto found = definitionIn(unit, global, common)) {
            return found;
        }
    }
    return std::nullopt;
}

Meaning meaningOfGlobals(const Entries& found) {
    // By name, and for one that is private to its unit by the place of its declaration. A constant in a
    // header is the same in all units.
    std::map<std::pair<std::string, std::string>, Dwarf_Die> distinct;
    for (const Dwarf_Die one : found) {
        if (!isVariable(one) && tagOf(one) != DW_TAG_enumerator && tagOf(one) != DW_TAG_member) {
            continue;
        }
        std::string_view owner;
        if (!attributeOf(one, DW_AT_external)) {
            owner =
                attributeOf(one, DW_AT_const_value) ? debuginfo::declaredFileOf(one) : nameOf(unitOf(one));
        }
        Dwarf_Die& known =
            distinct.try_emplace({qualifiedNameOf(one), std::string(owner)}, one).first->second;
        known = hasValue(known) || !hasValue(one) ? known : one;
    }
    if (distinct.empty()) {
        return {found.empty() ? Meaning::Kind::Unknown : Meaning::Kind::Other};
    }
    Meaning meaning{distinct.size() == 1 ? Meaning::Kind::Global : Meaning::Kind::Ambiguous,
                    distinct.begin()->second};
    for (const auto& [key, entry] : distinct) {
        const std::string file = std::filesystem::path(nameOf(unitOf(entry))).filename();
        const bool needsFile = distinct.size() > 1 && key.first.find("::") == std::string::npos;
        meaning.spellings.push_back(needsFile ? "'" + file + "'::" + key.first : key.first);
    }
    return meaning;
}

} // namespace stopline::names
