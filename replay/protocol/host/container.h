// Ranks that run in a container or in new namespaces, such as `apptainer exec image.sif ./app`.
#pragma once

#include "replay/protocol/host/agent_mpi.h"

#include <optional>
#include <string>
#include <vector>

namespace stopline::agent {

/// The words before the program, if `command` enters a container and its program exists on this host too.
[[nodiscard]] std::vector<std::string> containerPrefix(const std::vector<std::string>& command);

/// NAME=VALUE entries with which Apptainer shows these directories at their own paths. None for another
/// command.
[[nodiscard]] std::vector<std::string> containerVariables(const std::vector<std::string>& command,
                                                          const std::vector<std::string>& directories);

/// A command to run after containerPrefix(), with the module preloaded. It only reads /proc.
[[nodiscard]] std::vector<std::string> containerProbe();
/// What the probe's output says against debugging in that container.
[[nodiscard]] std::optional<FaultText> containerFault(const std::string& output, const std::string& module);

} // namespace stopline::agent
