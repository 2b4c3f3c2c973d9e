#pragma once

#include "replay/seeker/mechanisms/probe/program_image.h"

#include <map>

namespace stopline::seek {

/// Returns the loops that the compiler has made for single statements of an unoptimised Fortran function,
/// such as `u = 0` or `sum(u)`. It maps the first address of each to the address after it. The ranges are
/// disjoint.
[[nodiscard]] std::map<Address, Address> arrayLoopsOf(ProgramImage& image, const Function& function);

} // namespace stopline::seek
