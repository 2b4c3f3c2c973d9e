#include "replay/seeker/mechanisms/names/fortran_types.h"

#include "gdbmi/debuginfo/dwarf_lines.h"

#include <algorithm>
#include <dwarf.h>

namespace stopline::names {

namespace {

Entries derivedTypesIn(const Entries& scopes, std::string_view name) {
    Entries found;
    for (const Dwarf_Die scope : scopes) {
        for (const Dwarf_Die child : childrenOf(scope)) {
            if (tagOf(child) == DW_TAG_module) {
                std::ranges::copy(derivedTypesIn({child}, name), std::back_inserter(found));
            } else if (tagOf(child) == DW_TAG_structure_type && nameOf(child) == name) {
                found.push_back(child);
            }
        }
    }
    return found;
}

bool haveSameComponents(Dwarf_Die one, Dwarf_Die other) {
    const auto layout = [](Dwarf_Die component) {
        return std::tuple(nameOf(component), debuginfo::constantOf(component, DW_AT_data_member_location),
                          nameOf(debuginfo::plainTypeOf(component).value_or(component)));
    };
    return std::ranges::equal(childrenOf(one), childrenOf(other), {}, layout, layout);
}

} // namespace

bool isClassContainer(Dwarf_Die type) {
    return nameOf(type).starts_with("__class_");
}

std::optional<Dwarf_Die> parentComponentOf(Dwarf_Die type) {
    Dwarf_Die unit = unitOf(type);
    const Entries components = childrenOf(type);
    if (components.empty() || !debuginfo::isFortranUnit(&unit)) {
        return std::nullopt;
    }
    const auto parent = debuginfo::plainTypeOf(components[0]);
    if (parent && tagOf(*parent) == DW_TAG_structure_type && nameOf(*parent) == nameOf(components[0])) {
        return components[0];
    }
    return std::nullopt;
}

std::optional<Dwarf_Die> derivedTypeNamed(const Viewpoint& from, std::string_view name) {
    Entries found = derivedTypesIn({from.unit}, name);
    if (found.empty()) { // a unit describes only the types of its variables
        found = derivedTypesIn(debuginfo::unitsOf(from.dwarf), name);
    }
    const auto isLikeFirst = [&found](Dwarf_Die one) { return haveSameComponents(one, found[0]); };
    if (found.empty() || !std::ranges::all_of(found, isLikeFirst)) {
        return std::nullopt;
    }
    return found[0];
}

} // namespace stopline::names
