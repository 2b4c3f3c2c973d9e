// The input at which a chain ends.
#pragma once

#include "replay/debugger/chains/origin_chain.h"
#include "replay/protocol/input_protocol.h"

namespace stopline::replay {

/// The last link is a library's result, or is computed from characters.
[[nodiscard]] bool mayBeRead(const OriginChain& chain);
/// Nothing unless a search has found that the last link has its value from an input.
[[nodiscard]] std::optional<inputs::Source> inputOf(const OriginChain& chain);
/// "case.in:12: dt = 0.5", "argument 2: --dt 0.5"
[[nodiscard]] QString inputText(const inputs::Source& source);

} // namespace stopline::replay
