// The input at which a chain ends.
#pragma once

#include "replay/debugger/chains/origin_chain.h"
#include "replay/protocol/input_protocol.h"

namespace stopline::replay {

/// Returns true if the last link is a library's result, or is computed from characters.
[[nodiscard]] bool mayBeRead(const OriginChain& chain);
/// There is no result unless a search has found that the last link has its value from an input.
[[nodiscard]] std::optional<inputs::Source> inputOf(const OriginChain& chain);
/// Returns a text such as "case.in:12: dt = 0.5" or "argument 2: --dt 0.5".
[[nodiscard]] QString inputText(const inputs::Source& source);

} // namespace stopline::replay
