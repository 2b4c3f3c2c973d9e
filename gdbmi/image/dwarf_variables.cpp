#include "gdbmi/image/dwarf_variables.h"

#include <dwarf.h>

#include <algorithm>
#include <array>
#include <optional>

namespace stopline::image {

namespace {

constexpr int kDeepestScope = 64;

template <typename Visit>
void forEachChild(Dwarf_Die parent, Visit visit) {
    Dwarf_Die child;
    for (int end = dwarf_child(&parent, &child); end == 0; end = dwarf_siblingof(&child, &child)) {
        visit(child);
    }
}

std::string dieName(Dwarf_Die die) {
    const char* name = dwarf_diename(&die);
    return name != nullptr ? name : "";
}

/// Replaces a DIE by its type, without typedefs and qualifiers.
bool moveToType(Dwarf_Die& die) {
    Dwarf_Attribute attribute;
    return dwarf_formref_die(dwarf_attr_integrate(&die, DW_AT_type, &attribute), &die) != nullptr &&
           dwarf_peel_type(&die, &die) == 0;
}

trace::ValueClass valueClassOf(Dwarf_Die type) {
    Dwarf_Attribute attribute;
    Dwarf_Word encoding = 0;
    dwarf_formudata(dwarf_attr(&type, DW_AT_encoding, &attribute), &encoding);
    switch (encoding) {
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

std::optional<ProgramVariable> describeVariable(Dwarf_Die die, std::uint64_t address) {
    ProgramVariable variable;
    variable.name = dieName(die);
    variable.address = address;
    if (variable.name.empty() || !moveToType(die) || dwarf_hasattr(&die, DW_AT_data_location) != 0 ||
        dwarf_aggregate_size(&die, &variable.bytes) != 0) {
        return std::nullopt;
    }
    for (int depth = 0; depth < kDeepestScope && dwarf_tag(&die) == DW_TAG_array_type; ++depth) {
        moveToType(die);
    }
    if (dwarf_tag(&die) == DW_TAG_base_type) {
        variable.elementType = dieName(die);
        variable.values = valueClassOf(die);
        variable.elementBytes = std::uint64_t(dwarf_bytesize(&die));
    }
    return variable;
}

std::span<const Dwarf_Op> locationOf(Dwarf_Die die, unsigned name, std::uint64_t code) {
    Dwarf_Attribute attribute;
    Dwarf_Op* operations = nullptr;
    std::size_t count = 0;
    const int found =
        dwarf_getlocation_addr(dwarf_attr(&die, name, &attribute), code, &operations, &count, 1);
    return {operations, found == 1 ? count : 0};
}

/// A variable's location if it is a single operation at this code address, otherwise null.
const Dwarf_Op* simpleLocation(Dwarf_Die variable, std::uint64_t code) {
    const auto operations = locationOf(variable, DW_AT_location, code);
    return operations.size() == 1 ? operations.data() : nullptr;
}

/// Registers 6 and 7 are rbp and rsp. Returns 0 for other places.
std::uint64_t frameBaseOf(Dwarf_Die function, const trace::BufferPlace& place) {
    const auto base = locationOf(function, DW_AT_frame_base, place.code);
    if (std::ranges::equal(base, std::array{DW_OP_call_frame_cfa, DW_OP_consts, DW_OP_plus}, {},
                           &Dwarf_Op::atom)) {
        return place.frameAddress + base[1].number; // Clang without a frame pointer
    }
    const int atom = base.size() == 1 ? base.front().atom : 0;
    return atom == DW_OP_call_frame_cfa ? place.frameAddress
           : atom == DW_OP_reg6         ? place.framePointer
           : atom == DW_OP_reg7         ? place.stackPointer
                                        : 0;
}

void collectLocals(Dwarf_Die scope, const trace::BufferPlace& place, std::uint64_t frameBase, int depth,
                   std::vector<ProgramVariable>& found) {
    forEachChild(scope, [&](Dwarf_Die child) {
        const int tag = dwarf_tag(&child);
        if (tag == DW_TAG_lexical_block || tag == DW_TAG_inlined_subroutine) {
            if (depth < kDeepestScope && dwarf_haspc(&child, place.code) > 0) {
                collectLocals(child, place, frameBase, depth + 1, found);
            }
        } else if (const Dwarf_Op* at = simpleLocation(child, place.code)) {
            const std::uint64_t base = at->atom == DW_OP_fbreg   ? frameBase
                                       : at->atom == DW_OP_breg6 ? place.framePointer
                                       : at->atom == DW_OP_breg7 ? place.stackPointer
                                                                 : 0;
            // A Fortran dummy argument may be declared smaller than the array that it stands for.
            const bool byReference = tag == DW_TAG_formal_parameter && (depth > 0 || at->atom != DW_OP_fbreg);
            const auto variable =
                base != 0 && !byReference ? describeVariable(child, base + at->number) : std::nullopt;
            if (variable && place.address - variable->address < variable->bytes) {
                found.push_back(*variable);
            }
        }
    });
}

std::uint64_t staticAddressOf(Dwarf_Die variable) {
    const Dwarf_Op* at = simpleLocation(variable, 0);
    Dwarf_Attribute location;
    Dwarf_Attribute indexed;
    Dwarf_Addr address = at != nullptr && at->atom == DW_OP_addr ? at->number : 0;
    if (at != nullptr && at->atom == DW_OP_addrx &&
        dwarf_getlocation_attr(dwarf_attr(&variable, DW_AT_location, &location), at, &indexed) == 0) {
        dwarf_formaddr(&indexed, &address);
    }
    return address;
}

} // namespace

/// Members of COMMON blocks are left out, because programs send several of them as one buffer.
void DwarfVariables::indexStatics(Dwarf_Die parent, int depth) {
    forEachChild(parent, [&](Dwarf_Die child) {
        const int tag = dwarf_tag(&child);
        if (tag == DW_TAG_variable) {
            const std::uint64_t address = staticAddressOf(child);
            if (auto variable = address != 0 ? describeVariable(child, address) : std::nullopt) {
                m_statics.push_back(std::move(*variable));
            }
        } else if (depth < kDeepestScope && (tag == DW_TAG_namespace || tag == DW_TAG_module ||
                                             tag == DW_TAG_subprogram || tag == DW_TAG_lexical_block)) {
            indexStatics(child, depth + 1);
        }
    });
}

std::vector<ProgramVariable> DwarfVariables::staticsAt(std::uint64_t address) {
    Dwarf_CU* unit = nullptr;
    Dwarf_Die root;
    while (!m_indexed && dwarf_get_units(m_dwarf, unit, &unit, nullptr, nullptr, &root, nullptr) == 0) {
        indexStatics(root, 0);
    }
    m_indexed = true;
    std::vector<ProgramVariable> found;
    std::ranges::copy_if(m_statics, std::back_inserter(found),
                         [address](const ProgramVariable& one) { return address - one.address < one.bytes; });
    return found;
}

std::vector<ProgramVariable> DwarfVariables::localsAt(Dwarf_Die function, const trace::BufferPlace& place) {
    std::vector<ProgramVariable> found;
    collectLocals(function, place, frameBaseOf(function, place), 0, found);
    return found;
}

} // namespace stopline::image
