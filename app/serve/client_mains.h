// The subcommands that talk to a served run. Each function returns the exit code.
#pragma once

#include "app/cli/command_line.h"
#include "app/dispatch/registry.h"
#include "app/remote/run_client.h"

namespace stopline::app {

int runDo(const CommandLine& line);
int listRuns(const CommandLine& line);
int joinRun(const Registry& registry, const CommandLine& line);

/// Sends a request, and prints a page of its answer, or with 0 all of it.
int printAnswer(const RunAddress& run, const RunRequest& request, int page = 0);
/// Use it for a run that cannot be reached or started.
int reportNoRun(const Error& error);

} // namespace stopline::app
