#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/probe/probe.h"
#include "replay/seeker/mechanisms/search/code_map.h"

namespace stopline::seek {

/// The code belongs to OpenMP or MPI.
[[nodiscard]] bool isParallelRuntime(ProgramImage& image, Address pc);

/// Some of these bytes may get no use. `bytes` as for flow::usesOf().
[[nodiscard]] bool mayBeDiscarded(const process::ProcessMemory& memory, const flow::Instruction& instruction,
                                  const flow::Part& bytes);

/// Steps the probe until these parts, which its next instruction loads or computes, are used or gone. False
/// if that takes too long. The probe is spent afterwards.
[[nodiscard]] bool isDiscarded(ProgramImage& image, Probe& probe, const std::vector<flow::Part>& parts);

} // namespace stopline::seek
