// Writes events that have been read from a trace into a block of their own.
#pragma once

#include "tracelib/reader/unpacker.h"

#include <string>

namespace stopline::trace {

/// One event, in the terms of a trace's streams.
struct EncodedEvent {
    StreamEvent stream;
    std::span<const std::byte> details = {}; ///< It is empty unless the id is 0.
    bool isEnd = false;
    bool endsPoll = false;
    std::uint64_t pollFailures = 0;

    /// Returns the time since the event before it.
    [[nodiscard]] TimeNs delay() const;
};

/// Returns a block that decodes to exactly these events. It is not compressed. The events must fit into one
/// staging buffer, and there must be at least one. `startTime` is the time of the event before them.
[[nodiscard]] std::string blockOfEvents(std::span<const EncodedEvent> events, std::uint64_t firstEvent,
                                        TimeNs startTime);

} // namespace stopline::trace
