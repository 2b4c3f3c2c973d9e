// Ends a chain at the job's input.
#pragma once

#include "gdbmi/agent/protocol/input_protocol.h"
#include "replay/causes/chains/origin_chain.h"
#include "replay/job/task.h"

namespace stopline::replay {

class SearchOperation;

/// The last link is a library's result, or is computed from characters.
[[nodiscard]] bool mayBeRead(const OriginChain& chain);
/// Tests whether the last link has its value from an input. `last` is the choice that has led to that link.
Task<> searchInput(const SearchOperation& search, OriginChain& chain, OriginChoice last);
/// The result of that test.
[[nodiscard]] std::optional<inputs::Source> inputOf(const OriginChain& chain);
/// Looks for the line of a message or of a temporary file in the files of rank 0.
Task<inputs::Source> originalOf(const SearchOperation& search, inputs::Source source);

/// "case.in:12: dt = 0.5", "argument 2: --dt 0.5"
[[nodiscard]] QString inputText(const inputs::Source& source);

} // namespace stopline::replay
