#pragma once

#include "replay/model/summaries/call_filter.h"
#include "replay/model/summaries/deadline.h"

namespace stopline::replay {

/// Walks through the calls of all ranks by begin time. Equal times are ordered by rank. A view or a search
/// owns it, and the timeline must outlive it.
class CallCursor {
  public:
    enum class Direction { Forward, Backward };

    /// Starts next to `from`, without visiting it, or else at the edge of the range.
    CallCursor(const Timeline& timeline, const RunRange& range, CallFilter filter,
               std::optional<CallRef> from, Direction direction);

    /// Visits calls until the deadline. Returns true when `visit` has returned false or no call is left.
    bool advance(Deadline deadline, const std::function<bool(CallRef)>& visit);
    [[nodiscard]] bool exhausted() const { return m_heads.empty(); }
    [[nodiscard]] double progress() const { return m_total == 0 ? 1 : double(m_seen) / double(m_total); }

  private:
    struct Head {
        /// The pair is the time and the rank. Going forward both are negated, for a max-heap.
        std::pair<TimeNs, std::int32_t> order;
        CallRef call;
        DetailsId details;
        RunRange::Calls rest;
    };
    void push(RankId rank, RunRange::Calls rest);

    const Timeline* m_timeline;
    CallFilter m_filter;
    bool m_forward;
    std::vector<Head> m_heads;
    std::uint64_t m_seen = 0;
    std::uint64_t m_total = 0;
};

} // namespace stopline::replay
