// The kernels of numerical libraries often lack the tables for unwinding.
#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/probe/program_image.h"

namespace stopline::seek {

/// If `stack` breaks off in a library, this searches the thread's stack for a call that leads back to the
/// program, and appends the frames from there. `functionAt` gives the functions with source lines.
void addLostFrames(Stack& stack, ProgramImage& image, const process::ProcessMemory& memory,
                   const Registers& registers, const std::function<const Function*(Address)>& functionAt);

} // namespace stopline::seek
