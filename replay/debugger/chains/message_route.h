// From an element that a rank has received to the elements that its peers have sent.
#pragma once

#include "gdbmi/base/tasks/result.h"
#include "replay/model/timeline/timeline.h"
#include "replay/protocol/seek_protocol.h"

namespace stopline::replay {

struct Sender {
    RankId rank{0};
    seek::SentElement element;
};

/// The start of a message whose send is known.
[[nodiscard]] Sender senderOf(const Timeline& timeline, MessageIndex message);

/// One sender, or all contributors of a reduction. `done` is the end of the call that delivered the element.
[[nodiscard]] Result<std::vector<Sender>> sendersOf(const Timeline& timeline, RankId rank, EventIndex done,
                                                    const seek::ReceivedElement& element);

[[nodiscard]] inline bool reduces(trace::Movement movement) {
    return movement == trace::Movement::Reduce || movement == trace::Movement::ReduceScatter;
}

} // namespace stopline::replay
