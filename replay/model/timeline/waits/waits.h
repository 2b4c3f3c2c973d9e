// What a call that has not returned waits for, rank by rank. Inside of the timeline.
#pragma once

#include "replay/model/timeline/timeline_impl.h"
#include "replay/model/timeline/waits/wait_circles.h"

#include <cstdint>
#include <functional>
#include <vector>

namespace stopline::replay {

/// A message to `rank` which has been sent and not received, fits what a receive or probe asks for, and that `wanted` takes.
[[nodiscard]] bool isOnItsWay(const TimelineData& data, std::int32_t rank, const trace::EventDetails& asked,
                              const std::function<bool(const Message&)>& wanted);

/// Calls of this class wait for what they are linked with (TimelineData::eachLink): messages, members of a collective, calls
/// on the same window.
[[nodiscard]] bool waitsByLinks(trace::CallClass callClass);

} // namespace stopline::replay
