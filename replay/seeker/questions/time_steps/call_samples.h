#pragma once

#include "replay/protocol/time_step_protocol.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

/// Replays from the checkpoint before each call, and never through a later checkpoint.
[[nodiscard]] CallSamples sampleCalls(Inquiry& inquiry, const HistorySearch& search,
                                      const SampleRequest& request);

} // namespace stopline::seek
