// The spans of a long history that a session can restore without a further joint replay.
#pragma once

#include "replay/debugger/job/history/span_choice.h"

#include <list>

namespace stopline::replay {

/// The images of some ranks for one stretch of the run. They come from a joint replay, or from the open file.
struct Span {
    SpanChoice choice = {};
    std::map<RankId, std::shared_ptr<const RankImages>> ranks = {};
    std::uint64_t bytes = 0; ///< It takes so much of the cache. A span of the open file takes nothing.
    bool isOfFile = false;
    /// The images have lost their data. Replaying `choice` again gives the same checkpoints.
    bool isEvicted = false;

    /// Returns false if the rank has only one moment here.
    [[nodiscard]] bool hasPastOf(RankId rank) const;
    /// The first segment that the rank's replays can reach.
    [[nodiscard]] std::uint64_t firstSegmentOf(RankId rank) const;
    /// It ignores the hops of the need's mark.
    [[nodiscard]] bool covers(const PastNeed& need) const;
    [[nodiscard]] bool covers(const TimeRange& time, const QVector<RankId>& wanted) const;
    /// A hop that watches the heap holds only in replays from the checkpoint in which it was found.
    [[nodiscard]] bool holdsHopsOf(const PastNeed& need) const;
};

using SpanPointer = std::shared_ptr<const Span>;

/// Keeps the spans that were used last, within a budget. The files of an evicted span stay for as long as a
/// rank is restored from them. SpanSupply owns it.
class SpanCache {
  public:
    void add(SpanPointer span, std::uint64_t budgetBytes);
    void noteUse(const SpanPointer& span);
    /// Prefers `current`, which may be null. The result is evicted only if no other span holds the hops of
    /// the need. It is null if no span covers the need.
    [[nodiscard]] SpanPointer find(const PastNeed& need, const SpanPointer& current) const;
    [[nodiscard]] SpanPointer find(const TimeRange& time, const QVector<RankId>& ranks) const;
    /// The span that was used last is first.
    [[nodiscard]] const std::list<SpanPointer>& spans() const { return m_spans; }

  private:
    std::list<SpanPointer> m_spans;
};

} // namespace stopline::replay
