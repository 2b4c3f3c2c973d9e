#pragma once

#include "replay/seeker/mechanisms/probe/replays.h"

#include <chrono>
#include <map>

namespace stopline::seek {

/// Tells messages that differ because of unset stack bytes, such as padding, from real differences. The
/// Seeker owns it, so it remembers the examined intervals from query to query.
class UnsetMessages {
  public:
    UnsetMessages(const Inquiry& inquiry, const Replays& replays) : m_inquiry(inquiry), m_replays(replays) {}

    /// True if replays that fill the dead stack find filled bytes in all data that differs. They get about so
    /// much processor time.
    [[nodiscard]] bool explain(const trust::Report& report, std::chrono::nanoseconds time);

  private:
    struct Interval {
        std::uint64_t lastEvent = 0; ///< The last event that was examined.
        bool hasUnsetBytes = false;
        bool isUnexplained = false;
    };

    const Inquiry& m_inquiry;
    const Replays& m_replays;
    std::map<std::uint64_t, Interval> m_intervals; ///< by first segment
};

} // namespace stopline::seek
