#include "replay/seeker/mechanisms/names/entries.h"

#include <algorithm>
#include <dwarf.h>
#include <filesystem>

namespace stopline::names {

std::string_view textOf(Dwarf_Die die, unsigned attribute) {
    auto found = attributeOf(die, attribute);
    const char* text = found ? dwarf_formstring(&*found) : nullptr;
    return text != nullptr ? text : "";
}

int lineOf(Dwarf_Die die) {
    return static_cast<int>(debuginfo::constantOf(die, DW_AT_decl_line).value_or(0));
}

std::string fileOf(Dwarf_Die die) {
    return std::filesystem::path(textOf(unitOf(declarationOf(die)), DW_AT_comp_dir)) /
           debuginfo::declaredFileOf(die);
}

Dwarf_Die unitOf(Dwarf_Die die) {
    Dwarf_Die unit;
    return dwarf_diecu(&die, &unit, nullptr, nullptr) != nullptr ? unit : die;
}

Dwarf_Die declarationOf(Dwarf_Die die) {
    for (const unsigned reference : {DW_AT_abstract_origin, DW_AT_abstract_origin, DW_AT_specification}) {
        die = dwarf_hasattr(&die, reference) != 0 ? referenceOf(die, reference).value_or(die) : die;
    }
    return die;
}

std::uint64_t identityOf(Dwarf_Die die) {
    die = declarationOf(die);
    return dwarf_dieoffset(&die);
}

Entries scopesAround(Dwarf_Die die) {
    die = declarationOf(die);
    Entries scopes;
    for (Dwarf_Die scope = unitOf(die);;) { // an entry lies between its parent and the parent's next sibling
        const Entries children = childrenOf(scope);
        const auto later = std::ranges::upper_bound(children, die.addr, {}, &Dwarf_Die::addr);
        if (later == children.begin() || std::prev(later)->addr == die.addr) {
            return scopes;
        }
        scope = *std::prev(later);
        scopes.insert(scopes.begin(), scope);
    }
}

std::string qualifiedNameOf(Dwarf_Die die) {
    std::string name(nameOf(die));
    for (const Dwarf_Die scope : scopesAround(die)) {
        if (tagOf(scope) == DW_TAG_namespace || tagOf(scope) == DW_TAG_module || isClass(scope) ||
            attributeOf(scope, DW_AT_enum_class)) {
            name.insert(0, "::").insert(0, nameOf(scope).empty() ? "(anonymous namespace)" : nameOf(scope));
        } else if (isFunction(scope)) {
            break;
        }
    }
    return name;
}

std::string_view symbolOf(Dwarf_Die die) {
    const std::string_view linkage = textOf(die, DW_AT_linkage_name);
    return linkage.empty() ? nameOf(die) : linkage;
}

Entries contentsOf(Dwarf_Die scope) {
    Entries all = childrenOf(scope);
    for (int left = 2; left > 0 && dwarf_hasattr(&scope, DW_AT_abstract_origin) != 0; --left) {
        scope = referenceOf(scope, DW_AT_abstract_origin).value_or(scope);
        std::ranges::copy(childrenOf(scope), std::back_inserter(all));
    }
    return all;
}

Entries descendantsOf(Dwarf_Die scope) {
    Entries all = childrenOf(scope);
    for (std::size_t i = 0; i < all.size(); ++i) {
        std::ranges::copy(childrenOf(all[i]), std::back_inserter(all));
    }
    return all;
}

bool isRegion(Dwarf_Die die) {
    return isFunction(die) && nameOf(die).find("._omp_fn.") != std::string_view::npos;
}

bool isFunction(Dwarf_Die die) {
    return tagOf(die) == DW_TAG_subprogram || tagOf(die) == DW_TAG_inlined_subroutine;
}

bool isClass(Dwarf_Die die) {
    return tagOf(die) == DW_TAG_class_type || tagOf(die) == DW_TAG_structure_type ||
           tagOf(die) == DW_TAG_union_type;
}

bool isVariable(Dwarf_Die die) {
    return tagOf(die) == DW_TAG_variable || tagOf(die) == DW_TAG_formal_parameter ||
           tagOf(die) == DW_TAG_constant;
}

bool hasValue(Dwarf_Die variable) {
    return attributeOf(variable, DW_AT_location) || attributeOf(variable, DW_AT_const_value);
}

} // namespace stopline::names
