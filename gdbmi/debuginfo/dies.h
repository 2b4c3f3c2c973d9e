// Small questions about DWARF entries.
#pragma once

#include <elfutils/libdw.h>

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace stopline::debuginfo {

[[nodiscard]] int tagOf(Dwarf_Die die);
[[nodiscard]] std::vector<Dwarf_Die> childrenOf(Dwarf_Die die);
[[nodiscard]] std::optional<std::uint64_t> sizeOf(Dwarf_Die type);

/// The entry that holds a unit's functions and variables. With -gsplit-dwarf it lies in a .dwo file, and
/// there is none if that file cannot be read.
[[nodiscard]] std::optional<Dwarf_Die> contentOf(Dwarf_Die unit);
/// Returns contentOf() for all units of a file.
[[nodiscard]] std::vector<Dwarf_Die> unitsOf(Dwarf* dwarf);

// These also look at the entry's abstract origin and specification.
[[nodiscard]] std::string_view nameOf(Dwarf_Die die);
[[nodiscard]] std::optional<Dwarf_Attribute> attributeOf(Dwarf_Die die, unsigned name);
[[nodiscard]] std::optional<Dwarf_Die> referenceOf(Dwarf_Die die, unsigned name);
[[nodiscard]] std::optional<std::uint64_t> constantOf(Dwarf_Die die, unsigned name);
/// Empty if it is unknown.
[[nodiscard]] std::string_view declaredFileOf(Dwarf_Die die);
/// The entry's type without typedefs and qualifiers.
[[nodiscard]] std::optional<Dwarf_Die> plainTypeOf(Dwarf_Die die);

} // namespace stopline::debuginfo
