// Turns the images of a rank into checkpoints again.
#pragma once

#include "gdbmi/agent/host/agent_mapping.h"
#include "gdbmi/agent/program/logs/data_log_files.h"

namespace stopline::agent {

/// Of the fault that only the image of the crash has failed.
inline constexpr const char* kCrashImageCode = "crash-image";

/// Fills the log files and the checkpoint slots from the RestorePlan in the file `config` names. The newest
/// checkpoint then forks `rank`, which waits at its gate and replays the log as a rank that runs alone.
/// If another image can stand in for one that has failed, there is both a fault and a rank.
[[nodiscard]] std::optional<FaultText> restoreRank(const Fields& config, trace::DataControl& control,
                                                   int controlDescriptor, DataLogFiles& files,
                                                   Mapping& mapping, pid_t& rank);

} // namespace stopline::agent
