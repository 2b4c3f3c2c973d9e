#pragma once

#include "replay/protocol/peek_protocol.h"

namespace stopline::peek {

/// Reads a process of this host.
[[nodiscard]] Answer answerPeek(const Request& request);

} // namespace stopline::peek
