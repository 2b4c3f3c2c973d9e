#pragma once

#include "app/cli/command_line.h"
#include "app/script/script_files.h"

namespace stopline::app {

/// Reads and performs verbs until `quit` or the end of the input. Returns the exit code.
int runPrompt(replay::Session& session, const CommandLine& line, TextSink& sink);

} // namespace stopline::app
