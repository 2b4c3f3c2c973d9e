#pragma once

#include "app/batch/script_files.h"
#include "app/cli/command_line.h"
#include "app/dispatch/registry.h"
#include "replay/debugger/session/api/uses.h"

namespace stopline::app {

/// Returns the path of the prompt's history, and creates its folder.
[[nodiscard]] QString promptHistoryFile();

/// Reads and performs verbs until `quit` or the end of the input. Returns the exit code.
int runPrompt(replay::UsesAll session, const Registry& registry, const CommandLine& line, TextSink& sink);

} // namespace stopline::app
