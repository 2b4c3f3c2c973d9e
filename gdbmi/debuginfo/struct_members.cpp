#include "gdbmi/debuginfo/struct_members.h"

#include "gdbmi/debuginfo/dies.h"
#include "gdbmi/debuginfo/dwarf_lines.h"

#include <dwarf.h>

namespace stopline::debuginfo {

namespace {

constexpr int kDeepestMember = 64;

trace::ValueClass valueClassOf(Dwarf_Die type) {
    switch (constantOf(type, DW_AT_encoding).value_or(0)) {
    case DW_ATE_signed:
        return trace::ValueClass::Signed;
    case DW_ATE_unsigned:
        return trace::ValueClass::Unsigned;
    case DW_ATE_boolean:
        return trace::ValueClass::Logical;
    case DW_ATE_float:
        return trace::ValueClass::Real;
    case DW_ATE_complex_float:
        return trace::ValueClass::Complex;
    default:
        return trace::ValueClass::Raw; // arrays of characters serve as storage for anything
    }
}

/// Returns the type of the elements.
Dwarf_Die describeNumbers(Dwarf_Die type, ProgramVariable& variable) {
    for (int depth = 0; depth < kDeepestMember && tagOf(type) == DW_TAG_array_type; ++depth) {
        type = plainTypeOf(type).value_or(type);
    }
    variable.elementBytes = sizeOf(type).value_or(0);
    if (tagOf(type) == DW_TAG_base_type) {
        variable.elementType = nameOf(type);
        variable.values = valueClassOf(type);
    }
    return type;
}

/// Unions, bit fields and Fortran descriptors have no fixed type for their bytes. Of an array of structs
/// inside `type`, only the first element is listed.
void listMembers(Dwarf_Die type, const ProgramVariable& outer, int depth, std::vector<ProgramVariable>& all) {
    constexpr std::size_t kMostMembers = 256;
    if ((tagOf(type) != DW_TAG_structure_type && tagOf(type) != DW_TAG_class_type) ||
        depth == kDeepestMember) {
        return;
    }
    for (const Dwarf_Die field : childrenOf(type)) {
        const auto start = constantOf(field, DW_AT_data_member_location);
        const auto own = start ? plainTypeOf(field) : std::nullopt;
        if (!own || attributeOf(field, DW_AT_bit_size) || attributeOf(*own, DW_AT_data_location) ||
            all.size() == kMostMembers) {
            continue;
        }
        const std::string name(nameOf(field));
        ProgramVariable member;
        member.fortran = outer.fortran;
        member.name = name.empty() || name.starts_with("_M_")
                          ? outer.name
                          : outer.name + (outer.fortran ? '%' : '.') + name;
        member.address = outer.address + *start;
        member.bytes = sizeOf(*own).value_or(0);
        const Dwarf_Die element = describeNumbers(*own, member);
        if (member.values != trace::ValueClass::Raw && member.elementBytes != 0) {
            all.push_back(member);
        } else if (member.bytes != 0) {
            listMembers(element, member, depth + 1, all);
        }
    }
}

} // namespace

void describeElements(Dwarf_Die type, ProgramVariable& variable) {
    Dwarf_Die element = describeNumbers(type, variable);
    Dwarf_Die unit;
    ProgramVariable whole;
    whole.fortran = dwarf_diecu(&element, &unit, nullptr, nullptr) != nullptr && isFortranUnit(&unit);
    listMembers(element, whole, 0, variable.members);
}

} // namespace stopline::debuginfo
