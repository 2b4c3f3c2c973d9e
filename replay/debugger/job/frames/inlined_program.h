#pragma once

#include "gdbmi/gdb/gdb_session.h"

namespace stopline::replay {

/// gfortran can inline the main program into its `main`, where one step would pass over all of it. This
/// replaces a temporary breakpoint on such a `main`. `then` gets the number of the one that remains.
void moveToInlinedProgram(mi::GdbSession& gdb, const mi::Breakpoint& onMain,
                          const std::function<void(int)>& then);

} // namespace stopline::replay
