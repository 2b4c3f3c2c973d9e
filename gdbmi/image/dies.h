// Small questions about DWARF entries.
#pragma once

#include <elfutils/libdw.h>

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace stopline::image {

[[nodiscard]] int tagOf(Dwarf_Die die);
[[nodiscard]] std::vector<Dwarf_Die> childrenOf(Dwarf_Die die);
[[nodiscard]] std::optional<std::uint64_t> sizeOf(Dwarf_Die type);

// These also look at the entry's abstract origin and specification.
[[nodiscard]] std::string_view nameOf(Dwarf_Die die);
[[nodiscard]] std::optional<Dwarf_Attribute> attributeOf(Dwarf_Die die, unsigned name);
[[nodiscard]] std::optional<Dwarf_Die> referenceOf(Dwarf_Die die, unsigned name);
[[nodiscard]] std::optional<std::uint64_t> constantOf(Dwarf_Die die, unsigned name);
/// The entry's type without typedefs and qualifiers.
[[nodiscard]] std::optional<Dwarf_Die> plainTypeOf(Dwarf_Die die);

} // namespace stopline::image
