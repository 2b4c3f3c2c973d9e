// Makes the processes of a rank from its images.
#pragma once

#include "replay/agent/logs/data_log_files.h"
#include "replay/protocol/flight_protocol.h"
#include "replay/protocol/host/agent_mapping.h"
#include "replay/protocol/messages.h"

namespace stopline::agent {

/// The code of a fault that has cost only the image of the rank's end.
inline constexpr const char* kCrashImageCode = "crash-image";

struct RestoredRank {
    pid_t pid = -1;                             ///< The rank's live process, if there is one.
    std::optional<flight::FinalStop> finalStop; ///< that process is its final state, and no replay
    std::optional<FaultText> fault;             ///< its text completes "Rank N ..."
};

/// The images become the rank's checkpoints, and their logs go into `files`.
[[nodiscard]] RestoredRank restoreRank(const messages::Config& config, trace::DataControl& control,
                                       int controlDescriptor, DataLogFiles& files, Mapping& mapping);
/// Makes the plan's one image the checkpoint of the first slot. The text of a fault follows "because".
[[nodiscard]] std::optional<FaultText> restoreCheckpoint(const RestorePlan& plan,
                                                         const std::string& libraries,
                                                         trace::DataControl& control, int controlDescriptor,
                                                         DataLogFiles& files);

} // namespace stopline::agent
