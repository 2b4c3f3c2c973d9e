#include "gdbmi/debuginfo/dies.h"

#include <dwarf.h>

namespace stopline::debuginfo {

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

std::optional<Dwarf_Die> contentOf(Dwarf_Die unit) {
    std::uint8_t type = 0;
    Dwarf_Die split{};
    if (dwarf_cu_info(unit.cu, nullptr, &type, nullptr, &split, nullptr, nullptr, nullptr) != 0 ||
        type != DW_UT_skeleton) {
        return unit;
    }
    return split.addr != nullptr ? std::optional(split) : std::nullopt;
}

std::vector<Dwarf_Die> unitsOf(Dwarf* dwarf) {
    std::vector<Dwarf_Die> units;
    Dwarf_Die root;
    for (Dwarf_CU* unit = nullptr;
         dwarf != nullptr && dwarf_get_units(dwarf, unit, &unit, nullptr, nullptr, &root, nullptr) == 0;) {
        if (const auto content = root.addr != nullptr ? contentOf(root) : std::nullopt) {
            units.push_back(*content);
        }
    }
    return units;
}

/// dwarf_decl_file() of elfutils 0.188 aborts in a .dwo file.
std::string_view declaredFileOf(Dwarf_Die die) {
    auto attribute = attributeOf(die, DW_AT_decl_file);
    Dwarf_Word number = 0;
    Dwarf_Die unit;
    Dwarf_Files* files = nullptr;
    const bool known =
        attribute && dwarf_formudata(&*attribute, &number) == 0 &&
        dwarf_cu_die(attribute->cu, &unit, nullptr, nullptr, nullptr, nullptr, nullptr, nullptr) != nullptr &&
        dwarf_getsrcfiles(&unit, &files, nullptr) == 0;
    const char* name = known ? dwarf_filesrc(files, number, nullptr, nullptr) : nullptr;
    return name != nullptr ? name : "";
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

} // namespace stopline::debuginfo
