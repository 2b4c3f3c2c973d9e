// DWARF types as the evaluator needs them. The functions throw Unsupported for other types.
#pragma once

#include "gdbmi/debuginfo/dies.h"
#include "replay/seeker/mechanisms/expression/number.h"
#include "replay/seeker/mechanisms/names/entries.h"

namespace stopline::expression {

using debuginfo::attributeOf;
using debuginfo::childrenOf;
using debuginfo::constantOf;
using debuginfo::nameOf;
using debuginfo::referenceOf;
using debuginfo::tagOf;
using names::textOf;

/// The entry's type without typedefs and qualifiers.
[[nodiscard]] Dwarf_Die typeOf(Dwarf_Die die);
/// The type must be that of a number, an enumeration or a pointer.
[[nodiscard]] NumberType numberTypeOf(Dwarf_Die type);
/// The type must have a constant size.
[[nodiscard]] std::uint64_t sizeOfType(Dwarf_Die type);

} // namespace stopline::expression
