#pragma once

#include "replay/model/summaries/call_filter.h"
#include "replay/model/summaries/loop_finder.h"
#include "replay/model/timeline/storage/packed_array.h"

#include <cstdint>
#include <deque>
#include <span>

namespace stopline::replay {

/// The first call at which an iteration leaves the usual sequence.
struct IterationDifference {
    CallRef call;
    CallRef usual; ///< This is the call at this position in a typical iteration.
};

/// The iterations of one loop, numbered from 1, and those that differ from the typical one. Call sites are
/// always compared. Peers, tags and sizes are each compared only if most iterations agree in them. The search
/// that makes it shares it with the views. The timeline must outlive it.
class Iterations {
  public:
    Iterations(const Timeline& timeline, RankId rank, const Loop& loop);
    /// Makes iterations that begin at these calls, of which there must be at least one. Each has one of the
    /// `labels`. They need no advance(), and none of them differs.
    Iterations(const Timeline& timeline, RankId rank, std::span<const std::uint32_t> starts,
               std::uint32_t end, std::vector<std::int64_t> labels);

    /// Computes one slice. It must have returned true before the other functions are used.
    bool advance(Deadline deadline);

    [[nodiscard]] RankId rank() const { return m_rank; }
    [[nodiscard]] const Loop& loop() const { return m_loop; }
    [[nodiscard]] std::uint32_t count() const { return std::uint32_t(m_starts.size()); }
    [[nodiscard]] RunRange::Calls calls(std::uint32_t number) const;
    /// Returns the number that the user sees, such as that of a time step. It continues beyond both ends.
    [[nodiscard]] std::int64_t label(std::uint32_t number) const;
    /// Returns the iteration's first event, and the first event of the next iteration or else its own last
    /// one.
    [[nodiscard]] std::pair<EventIndex, EventIndex> bounds(std::uint32_t number) const;
    /// Returns the last iteration that begins at or before a call, or 0 before the loop.
    [[nodiscard]] std::uint32_t numberAt(std::uint32_t call) const;

    [[nodiscard]] std::uint32_t differingCount() const { return std::uint32_t(m_differing.size()); }
    [[nodiscard]] std::optional<std::uint32_t> nextDiffering(std::uint32_t after) const;
    [[nodiscard]] std::optional<IterationDifference> difference(std::uint32_t number) const;

  private:
    /// One property of calls in which iterations are compared.
    struct Aspect {
        std::uint64_t (*of)(const trace::EventDetails&);
        CallReader reader;       ///< It stays near `reference`.
        std::uint32_t reference; ///< This is the first call of an iteration with the usual values.
        std::uint64_t hash = 0;  ///< This is the hash of the current iteration.
        MajorityVote vote{};
    };
    [[nodiscard]] std::uint32_t start(std::uint32_t number) const {
        return std::uint32_t(m_starts[number - 1]);
    }
    void split(std::uint32_t call);
    void beginIteration(std::uint32_t call);
    void compareNext();

    const Timeline* m_timeline;
    RankId m_rank;
    Loop m_loop;
    CallReader m_reader;
    std::uint32_t m_end;
    std::vector<Aspect> m_aspects; ///< The first aspect is the call site.
    std::uint32_t m_split;         ///< This is the next call of the first pass.
    std::optional<std::uint32_t> m_lastAtSite;
    std::deque<std::uint32_t> m_due; ///< These are the calls at which iterations will begin.
    std::uint32_t m_votes = 0;
    std::uint32_t m_compared = 0; ///< This counts the iterations that the second pass has finished.
    std::uint32_t m_offset = 0;   ///< This is the position of the second pass in the next iteration.
    RunRange::Calls m_current;
    PackedArray<std::uint64_t> m_starts;
    std::vector<std::int64_t> m_labels; ///< It is empty if the labels are the numbers.
    /// These are the numbers of the differing iterations, in ascending order.
    PackedArray<std::uint64_t> m_differing;
    /// Each entry is offset * aspects + aspect, for the same entry of m_differing.
    PackedArray<std::uint64_t> m_differingCalls;
};

} // namespace stopline::replay
