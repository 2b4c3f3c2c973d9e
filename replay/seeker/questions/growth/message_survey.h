#pragma once

#include "replay/protocol/growth_protocol.h"
#include "replay/seeker/mechanisms/search/call_log.h"

#include <cstdint>
#include <vector>

namespace stopline::growth {

/// For each call site, the largest number that it has delivered between two events. Sites with short messages
/// come first, since reductions show local growth that halos miss.
[[nodiscard]] std::vector<Series> surveyMessages(const seek::CallLog& log, const seek::Root& from,
                                                 const std::vector<std::uint64_t>& events);
/// The number of a sample, just after its call.
[[nodiscard]] Element receivedElement(seek::Replays& replays, const seek::CallLog& log, const Array& array,
                                      const Sample& sample);

} // namespace stopline::growth
