#include "gdbmi/image/dies.h"

#include <dwarf.h>

namespace stopline::image {

int tagOf(Dwarf_Die die) {
    return dwarf_tag(&die);
}

std::string_view nameOf(Dwarf_Die die) {
    const char* name = dwarf_diename(&die);
    return name != nullptr ? name : "";
}

std::vector<Dwarf_Die> childrenOf(Dwarf_Die die) {
    std::vector<Dwarf_Die> children;
    Dwarf_Die child;
    for (int end = dwarf_child(&die, &child); end == 0; end = dwarf_siblingof(&child, &child)) {
        children.push_back(child);
    }
    return children;
}

std::optional<Dwarf_Attribute> attributeOf(Dwarf_Die die, unsigned name) {
    Dwarf_Attribute attribute;
    return dwarf_attr_integrate(&die, name, &attribute) != nullptr ? std::optional(attribute) : std::nullopt;
}

std::optional<Dwarf_Die> referenceOf(Dwarf_Die die, unsigned name) {
    auto attribute = attributeOf(die, name);
    Dwarf_Die target;
    return attribute && dwarf_formref_die(&*attribute, &target) != nullptr ? std::optional(target)
                                                                           : std::nullopt;
}

std::optional<std::uint64_t> constantOf(Dwarf_Die die, unsigned name) {
    auto attribute = attributeOf(die, name);
    Dwarf_Word value = 0;
    return attribute && dwarf_formudata(&*attribute, &value) == 0 ? std::optional(value) : std::nullopt;
}

std::optional<Dwarf_Die> plainTypeOf(Dwarf_Die die) {
    auto type = referenceOf(die, DW_AT_type);
    return type && dwarf_peel_type(&*type, &*type) == 0 ? type : std::nullopt;
}

std::optional<std::uint64_t> sizeOf(Dwarf_Die type) {
    Dwarf_Word size = 0;
    return dwarf_aggregate_size(&type, &size) == 0 ? std::optional(size) : std::nullopt;
}

} // namespace stopline::image
