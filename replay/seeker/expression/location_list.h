#pragma once

#include "replay/seeker/expression/location.h"
#include "replay/seeker/expression/view_list.h"

#include <span>

namespace stopline::expression {

using LocationVisitor =
    std::function<bool(LocationRange::Point from, LocationRange::Point to, std::span<Dwarf_Op> operations)>;

/// Calls `visit` for each entry of a location list, until it returns false. Addresses are the linker's. A
/// single location ends at UINT64_MAX. Throws Unsupported.
void forEachLocation(Dwarf_Attribute& attribute, std::optional<ViewList> views, const LocationVisitor& visit);

} // namespace stopline::expression
