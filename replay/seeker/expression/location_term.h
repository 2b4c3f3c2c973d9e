// DWARF locations as terms. They follow gdb, which ignores the views of a location list.
#pragma once

#include "replay/seeker/expression/location.h"

namespace stopline::expression {

[[nodiscard]] PlaceTerm placeTermOf(Dwarf_Die variable, const CodePoint& point);
/// The number that the attribute computes for the object at this address.
[[nodiscard]] Term propertyTermOf(Dwarf_Attribute attribute, const Term& object, const CodePoint& point);

} // namespace stopline::expression
