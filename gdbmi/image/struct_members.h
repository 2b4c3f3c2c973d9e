#pragma once

#include "gdbmi/image/variables.h"

#include <elfutils/libdw.h>

namespace stopline::image {

/// Fills in what `variable` says about its elements and their members.
void describeElements(Dwarf_Die type, ProgramVariable& variable);

} // namespace stopline::image
