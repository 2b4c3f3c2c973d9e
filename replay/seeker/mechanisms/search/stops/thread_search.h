// The parts of a search that concern other threads than the followed one. Their order is not replayed, so a
// hit is named by a count that does not depend on it: among the hits of its own thread, or among all writes
// to its address.
#pragma once

#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

/// A number of hits for each thread pointer.
using ThreadCounts = std::map<Address, std::uint64_t>;
/// A thread pointer, and the ordinal of one of its hits.
using ThreadHit = std::pair<Address, std::uint64_t>;

class ThreadSearch {
  public:
    ThreadSearch(Inquiry& inquiry, const HistorySearch& search) : m_inquiry(inquiry), m_search(search) {}

    /// As HistorySearch::lastIn(). The moment of a write in parallel code ends with Trigger::Kind::Store.
    /// That does not hold for a private variable, whose own thread counts the writes.
    [[nodiscard]] std::optional<Found> lastIn(const Window& window, const Wanted& wanted,
                                              bool isPrivate = false) const;
    /// The last hit of a breakpoint by another thread, from the start of a segment to a moment.
    [[nodiscard]] std::optional<Found> lastByOthers(std::uint64_t segment, const Mark& to,
                                                    const Site& site) const;
    /// True if that result comes after the moment.
    [[nodiscard]] bool follows(const Found& hit, const Mark& moment) const;
    /// Has gdb evaluate conditions at the counted hits of a window. `sites` is the rest of the arguments of
    /// reverse.last_hit.
    [[nodiscard]] std::optional<ThreadHit> lastThatHolds(const Window& window, const ThreadCounts& counts,
                                                         const std::string& sites) const;
    /// Nothing unless gdb finds that a condition holds at this hit.
    [[nodiscard]] std::optional<Found> confirm(const Hit& hit, const std::string& sites) const;
    /// Describes the same place by the hops of its own thread, so that a step back stays in that thread.
    [[nodiscard]] Mark inOwnThread(const Mark& moment) const;

  private:
    [[nodiscard]] std::optional<Found> lastStore(const Window& window, const Wanted& wanted) const;

    Inquiry& m_inquiry;
    const HistorySearch& m_search;
};

/// True for the innermost parallel construct's frame, and for those that it has called.
[[nodiscard]] bool isPrivateFrame(const Stack& stack, const StackFrame& frame);

/// One entry of the `sites` of ThreadSearch::lastThatHolds().
[[nodiscard]] std::string siteArgument(const Trigger& trigger, const Site& site);

} // namespace stopline::seek
