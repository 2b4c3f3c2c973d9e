#pragma once

#include "replay/debugger/session/inspect/whole_array.h"

namespace stopline::replay {

/// Places Fortran arrays that have global bounds, as u(first-1:last+1) has. Cells that two ranks have count
/// once. There is no result unless the bounds tile one array.
[[nodiscard]] std::optional<WholeArray> placeByBounds(const Arrays& arrays);

} // namespace stopline::replay
