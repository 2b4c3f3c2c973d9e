// In probes, a thread does its work before the next call of another one. Its stop can therefore lie in an
// earlier segment than in the process that the user sees.
#pragma once

#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

/// Finds the segment of such a stop for resolveStop(). The Stop must outlive it.
class WorkerStop {
  public:
    /// The rank had completed `calls` calls when one of its threads came to `stop`.
    WorkerStop(Inquiry& inquiry, const HistorySearch& search, std::uint64_t calls, const Stop& stop)
        : m_inquiry(inquiry), m_search(search), m_calls(calls), m_stop(stop) {}

    /// The one segment besides the last that can have the stop: the latest in which the thread passes it.
    [[nodiscard]] std::optional<std::uint64_t> earlierSegment() const;
    /// The thread, or one with its pointer, runs in the segment after the last call.
    [[nodiscard]] bool existsInLastSegment() const;
    /// The segment in which the thread crashes.
    [[nodiscard]] std::uint64_t segmentOfCrash() const;

  private:
    /// The earliest segment that can have the stop, as far as the start of this one tells.
    [[nodiscard]] std::uint64_t boundAt(std::uint64_t segment) const;
    [[nodiscard]] bool crashesBefore(std::uint64_t segment) const;

    Inquiry& m_inquiry;
    const HistorySearch& m_search;
    std::uint64_t m_calls;
    const Stop& m_stop;
};

} // namespace stopline::seek
