#pragma once

#include "replay/model/timeline/tables/timeline_data.h"

namespace stopline::replay {

/// Implements Timeline::messagesAcross(). It takes a few binary searches in each channel.
[[nodiscard]] std::vector<MessageIndex> findMessagesAcross(const TimelineData& data,
                                                           std::span<const EventIndex> last);

} // namespace stopline::replay
