// What the differences between a replay and the live rank suggest.
#pragma once

#include "replay/protocol/verify_protocol.h"
#include "replay/seeker/questions/process_state/memory_differences.h"

namespace stopline::verify {

/// What the differences may be, if they need not be the program's data. Otherwise it is empty. `ofScript` has
/// those among the variables that are Python's, and is null for a compiled program.
[[nodiscard]] std::string privateStateOf(const std::vector<Variable>& variables,
                                         const MemoryDifferences& differences, const LoadedFiles& files,
                                         const std::vector<Variable>* ofScript);
/// False if only runtimes and installed packages start threads. Their pools do not hint at a data race.
[[nodiscard]] bool startsOwnThreads(const LoadedFiles& files);

} // namespace stopline::verify
