#include "replay/seeker/mechanisms/expression/types.h"

#include "replay/seeker/mechanisms/expression/syntax.h"

#include <dwarf.h>

namespace stopline::expression {

Dwarf_Die typeOf(Dwarf_Die die) {
    const auto type = debuginfo::plainTypeOf(die);
    return type ? *type : throw Unsupported("a value has no type");
}

NumberType numberTypeOf(Dwarf_Die type) {
    using Kind = NumberType::Kind;
    if (tagOf(type) == DW_TAG_pointer_type) {
        return {Kind::Unsigned};
    }
    const auto bytes = static_cast<unsigned>(constantOf(type, DW_AT_byte_size).value_or(0));
    const auto encoding =
        constantOf(type, DW_AT_encoding).value_or(tagOf(type) == DW_TAG_enumeration_type ? DW_ATE_signed : 0);
    if (encoding == DW_ATE_float && (bytes == 4 || bytes == 8)) {
        return {Kind::Real, bytes};
    }
    if (bytes >= 1 && bytes <= 8 && (encoding == DW_ATE_signed || encoding == DW_ATE_signed_char)) {
        return {Kind::Signed, bytes};
    }
    if (bytes >= 1 && bytes <= 8 &&
        (encoding == DW_ATE_unsigned || encoding == DW_ATE_unsigned_char || encoding == DW_ATE_boolean)) {
        return {Kind::Unsigned, bytes};
    }
    throw Unsupported("a value is no plain number");
}

std::uint64_t sizeOfType(Dwarf_Die type) {
    const auto size = debuginfo::sizeOf(type);
    return size ? *size : throw Unsupported("a type has no fixed size");
}

} // namespace stopline::expression
