// Type extension and polymorphism, as gfortran describes them.
#pragma once

#include "replay/seeker/mechanisms/names/resolver.h"

namespace stopline::names {

/// The type of a polymorphic variable. Its component `_data` has the object.
[[nodiscard]] bool isClassContainer(Dwarf_Die type);
/// The component of an extended type that holds what it inherits.
[[nodiscard]] std::optional<Dwarf_Die> parentComponentOf(Dwarf_Die type);
/// Nothing if the file has no derived type of that name, or several that differ.
[[nodiscard]] std::optional<Dwarf_Die> derivedTypeNamed(const Viewpoint& from, std::string_view name);

} // namespace stopline::names
