// Reads a history's images and logs in place. No rank is restored.
#pragma once

#include "replay/protocol/history/set_reading_protocol.h"

namespace stopline::states {

[[nodiscard]] SetsReply readSets(const SetsRequest& request);

} // namespace stopline::states
