#include "gdbmi/debuginfo/locations.h"

#include <dwarf.h>

#include <algorithm>
#include <array>

namespace stopline::debuginfo {

namespace {

/// Split DWARF keeps the linker's addresses in a table of the program.
Anchor indexedAnchorOf(const Dwarf_Op& operation, Dwarf_Attribute* attribute) {
    Dwarf_Attribute entry;
    Dwarf_Addr address = 0;
    return dwarf_getlocation_attr(attribute, &operation, &entry) == 0 && dwarf_formaddr(&entry, &address) == 0
               ? Anchor{Anchor::Kind::Fixed, address}
               : Anchor();
}

} // namespace

LocationExpression LocationExpression::of(Attribute attribute) {
    Dwarf_Op* first = nullptr;
    std::size_t count = 0;
    return attribute && dwarf_getlocation(&*attribute, &first, &count) == 0
               ? LocationExpression({first, count}, attribute)
               : LocationExpression();
}

LocationExpression LocationExpression::at(Attribute attribute, std::uint64_t code) {
    Dwarf_Op* first = nullptr;
    std::size_t count = 0;
    return attribute && dwarf_getlocation_addr(&*attribute, code, &first, &count, 1) == 1
               ? LocationExpression({first, count}, attribute)
               : LocationExpression();
}

bool LocationExpression::forEach(Dwarf_Attribute attribute, const Visitor& visit) {
    Dwarf_Addr base = 0;
    Dwarf_Addr begin = 0;
    Dwarf_Addr end = 0;
    Dwarf_Op* first = nullptr;
    std::size_t count = 0;
    for (std::ptrdiff_t next = 0;;) {
        next = dwarf_getlocations(&attribute, next, &base, &begin, &end, &first, &count);
        if (next <= 0 || !visit(begin, end, LocationExpression({first, count}, attribute))) {
            return next >= 0;
        }
    }
}

Anchor LocationExpression::anchorOf(const Dwarf_Op& operation, Dwarf_Attribute* attribute) {
    using enum Anchor::Kind;
    const unsigned atom = operation.atom;
    if (atom >= DW_OP_reg0 && atom <= DW_OP_reg31) {
        return {Register, 0, atom - DW_OP_reg0};
    }
    if (atom >= DW_OP_breg0 && atom <= DW_OP_breg31) {
        return {FromRegister, operation.number, atom - DW_OP_breg0};
    }
    switch (atom) {
    case DW_OP_regx:
        return {Register, 0, operation.number};
    case DW_OP_bregx:
        return {FromRegister, operation.number2, operation.number};
    case DW_OP_fbreg:
        return {FromFrameBase, operation.number};
    case DW_OP_call_frame_cfa:
        return {FromFrameAddress};
    case DW_OP_addr:
        return {Fixed, operation.number};
    case DW_OP_addrx:
    case DW_OP_GNU_addr_index:
        return indexedAnchorOf(operation, attribute);
    default:
        return {};
    }
}

Anchor LocationExpression::anchor(std::size_t index) const {
    Attribute attribute = m_attribute;
    return index < m_operations.size() ? anchorOf(m_operations[index], attribute ? &*attribute : nullptr)
                                       : Anchor();
}

Anchor LocationExpression::direct() const {
    if (std::ranges::equal(m_operations, std::array{DW_OP_call_frame_cfa, DW_OP_consts, DW_OP_plus}, {},
                           &Dwarf_Op::atom)) {
        return {Anchor::Kind::FromFrameAddress, m_operations[1].number}; // Clang without a frame pointer
    }
    return m_operations.size() == 1 ? anchor(0) : Anchor();
}

Anchor LocationExpression::indirect() const {
    return m_operations.size() == 2 && m_operations[1].atom == DW_OP_deref ? anchor(0) : Anchor();
}

std::vector<unsigned> LocationExpression::registers() const {
    std::vector<unsigned> found;
    for (const Dwarf_Op& operation : m_operations) {
        const bool isTyped = operation.atom == DW_OP_regval_type || operation.atom == DW_OP_GNU_regval_type;
        const Anchor place =
            isTyped ? Anchor{Anchor::Kind::Register, 0, operation.number} : anchorOf(operation, nullptr);
        if ((place.kind == Anchor::Kind::Register || place.kind == Anchor::Kind::FromRegister) &&
            std::ranges::count(found, place.number) == 0) {
            found.push_back(static_cast<unsigned>(place.number));
        }
    }
    return found;
}

bool LocationExpression::has(unsigned atom) const {
    return std::ranges::count(m_operations, atom, &Dwarf_Op::atom) > 0;
}

bool LocationExpression::computesValue() const {
    return has(DW_OP_stack_value) || has(DW_OP_implicit_value);
}

bool LocationExpression::readsEntryValue() const {
    return has(DW_OP_entry_value) || has(DW_OP_GNU_entry_value);
}

LocationExpression ownLocationOf(Dwarf_Die variable, std::uint64_t code) {
    Dwarf_Attribute attribute;
    return dwarf_attr(&variable, DW_AT_location, &attribute) != nullptr
               ? LocationExpression::at(attribute, code)
               : LocationExpression();
}

} // namespace stopline::debuginfo
