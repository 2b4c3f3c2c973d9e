// Slurm kills a step as soon as a rank's PMIx connection breaks, which leaves no time to save images.
#pragma once

#include "gdbmi/debuginfo/elf_file.h"

#include <sys/types.h>

namespace stopline::agent {

/// A copy of the rank's socket to Slurm's PMIx server. While it is open, Slurm does not see the rank's end.
/// Invalid under other launchers, and before Linux 5.6.
[[nodiscard]] FileDescriptor copyPmixConnection(pid_t rank);

} // namespace stopline::agent
