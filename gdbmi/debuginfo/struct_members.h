#pragma once

#include "gdbmi/debuginfo/variables.h"

#include <elfutils/libdw.h>

namespace stopline::debuginfo {

/// Fills in what `variable` says about its elements and their members.
void describeElements(Dwarf_Die type, ProgramVariable& variable);

} // namespace stopline::debuginfo
