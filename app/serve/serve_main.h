#pragma once

#include "app/cli/command_line.h"
#include "app/dispatch/registry.h"
#include "app/remote/run_folder.h"

namespace stopline::app {

/// `stopline serve` makes two processes: the server, and a client that waits until the run is ready.
struct ServeRole {
    RunAddress address;
    std::shared_ptr<RunClaim> claim; ///< It is null in the client.
};

/// Claims the run's name and forks. Call it before there is a thread or a QCoreApplication.
[[nodiscard]] Result<ServeRole> splitOffServer(const CommandLine& line);
/// These two return the exit code.
int serveRun(replay::UsesAll session, const Registry& registry, const CommandLine& line,
             const std::shared_ptr<RunClaim>& claim);
int awaitServer(const RunAddress& address, const CommandLine& line);

} // namespace stopline::app
