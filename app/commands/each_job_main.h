// `check --each-job` and `record --each-job`.
#pragma once

#include "app/cli/command_line.h"

namespace stopline::app {

/// Runs the command and reports on its jobs. `arguments` are those from which `line` was read.
int runEachJob(const CommandLine& line, const QStringList& arguments);

} // namespace stopline::app
