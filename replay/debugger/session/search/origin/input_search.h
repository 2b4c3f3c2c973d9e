// Ends a chain at the job's input.
#pragma once

#include "gdbmi/base/tasks/task.h"
#include "replay/debugger/chains/chain_input.h"

namespace stopline::replay {

class SearchOperation;

/// Tests whether the last link has its value from an input. `last` is the choice that has led to that link.
Task<> searchInput(const SearchOperation& search, OriginChain& chain, OriginChoice last);
/// Looks for the line of a message or of a temporary file in the files of rank 0.
Task<inputs::Source> originalOf(const SearchOperation& search, inputs::Source source);

} // namespace stopline::replay
