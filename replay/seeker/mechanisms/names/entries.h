// How the DWARF entries of declarations relate to each other.
#pragma once

#include "gdbmi/debuginfo/dies.h"

#include <string>

namespace stopline::names {

using debuginfo::attributeOf;
using debuginfo::childrenOf;
using debuginfo::nameOf;
using debuginfo::referenceOf;
using debuginfo::tagOf;

using Entries = std::vector<Dwarf_Die>;

/// Returns an empty text if the entry lacks the attribute.
[[nodiscard]] std::string_view textOf(Dwarf_Die die, unsigned attribute);
/// Returns the line of the entry's declaration, or 0 if it is unknown.
[[nodiscard]] int lineOf(Dwarf_Die die);
/// The whole path of the file with its declaration.
[[nodiscard]] std::string fileOf(Dwarf_Die die);
[[nodiscard]] Dwarf_Die unitOf(Dwarf_Die die);
/// The entry that a concrete instance, and then a definition, stands for.
[[nodiscard]] Dwarf_Die declarationOf(Dwarf_Die die);
/// The result is equal for all instances of a declaration.
[[nodiscard]] std::uint64_t identityOf(Dwarf_Die die);
/// The scopes around its declaration, innermost first and without the unit.
[[nodiscard]] Entries scopesAround(Dwarf_Die die);
/// The name includes the module, namespaces and classes, as gdb spells them.
[[nodiscard]] std::string qualifiedNameOf(Dwarf_Die die);
/// The name of its ELF symbol.
[[nodiscard]] std::string_view symbolOf(Dwarf_Die die);
/// Its children, followed by those of its abstract origin. An optimised block lists only some of them.
[[nodiscard]] Entries contentsOf(Dwarf_Die scope);
[[nodiscard]] Entries descendantsOf(Dwarf_Die scope);

[[nodiscard]] bool isFunction(Dwarf_Die die);
/// The function that GCC makes of an OpenMP region.
[[nodiscard]] bool isRegion(Dwarf_Die die);
[[nodiscard]] bool isClass(Dwarf_Die die);
/// Arguments and named constants count.
[[nodiscard]] bool isVariable(Dwarf_Die die);
/// It has a location or a constant value.
[[nodiscard]] bool hasValue(Dwarf_Die variable);

} // namespace stopline::names
