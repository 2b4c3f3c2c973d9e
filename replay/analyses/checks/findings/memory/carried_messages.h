// Follows the unset bytes of a message to its receivers.
#pragma once

#include "replay/model/timeline/timeline.h"
#include "replay/protocol/memory_protocol.h"

namespace stopline::replay {

struct CarriedMessage {
    CallRef send;
    RankId receiver;
    memory::Carried bytes; ///< The bytes as they arrive.
};

/// Returns the receipts of the sent bytes. Among the collectives, it covers the blocking broadcasts, gathers,
/// reductions and those with a count for each peer.
[[nodiscard]] std::vector<CarriedMessage> receiptsOf(const Timeline& timeline, RankId sender,
                                                     const memory::Carried& sent);

} // namespace stopline::replay
