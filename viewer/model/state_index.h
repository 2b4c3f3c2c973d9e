#pragma once

#include "viewer/model/state_shares.h"

namespace stopline::viewer {

/// How closely a view is sampled. Both widths are in columns.
struct SampleDetail {
    double splitWider = 0.5; ///< A wider block is replaced by its parts.
    double decodeWider = 1;  ///< A wider block without parts is replaced by its events.
};

/// The share of each state in blocks of consecutive events, for one rank on one axis. Four blocks form one
/// block of the next level. DiagramModel owns the indexes, and the reader that they point to.
class StateIndex {
  public:
    StateIndex(const EventReader& reader, RankId rank, Axis axis, EventIndex first)
        : m_reader(&reader), m_rank(rank), m_axis(axis), m_first(first.value()) {}

    [[nodiscard]] EventIndex indexedUpTo() const { return EventIndex{m_first + m_gaps}; }
    [[nodiscard]] std::uint64_t blockEvents() const { return std::uint64_t{1} << m_shift; }
    /// Indexes some more events, up to `last` at most. Returns their number.
    std::uint64_t extend(EventIndex last);
    /// Drops the finest levels until a block has at least this many events.
    void coarsen(std::uint64_t events);
    void dropAfter(EventIndex event);
    /// Drops the blocks whose events have moved on the axis.
    void dropMoved();

    /// Returns two events between which, inclusively, the first event at or after `unit` lies. It decodes
    /// nothing.
    [[nodiscard]] std::pair<EventIndex, EventIndex> bracket(std::int64_t unit, EventIndex last) const;
    /// Returns false if a block was used that full detail would have split or decoded.
    bool sample(ShareSampler& sampler, SampleDetail detail) const;
    /// Returns the end events of failed calls in ascending order, at most one per block.
    [[nodiscard]] std::span<const EventIndex> failures() const { return m_failures; }
    [[nodiscard]] std::size_t bytes() const;

  private:
    /// A block begins where the one before it ends.
    struct Block {
        std::int64_t end = 0;
        std::array<std::uint16_t, kStates> shares{};
    };
    [[nodiscard]] static Block blockOf(std::int64_t end, const std::array<double, kStates>& lengths);
    [[nodiscard]] std::int64_t beginOf(std::size_t level, std::size_t block) const {
        return block == 0 ? m_origin : m_levels[level][block - 1].end;
    }
    [[nodiscard]] EventIndex firstEventOf(std::size_t block) const {
        return EventIndex{m_first + std::min<std::uint64_t>(block << m_shift, m_gaps)};
    }
    void keepBlocks(std::size_t count);
    void rebuildAbove(std::size_t firstChanged);
    bool sampleBlocks(ShareSampler& sampler, SampleDetail detail, std::size_t level, std::size_t first) const;

    const EventReader* m_reader;
    RankId m_rank;
    Axis m_axis;
    std::uint64_t m_first;
    std::uint64_t m_gaps = 0; ///< This counts the intervals between events that are indexed.
    int m_shift = 4;
    std::int64_t m_origin = 0;
    /// The finest level comes first. The last one has at most one block.
    std::vector<std::vector<Block>> m_levels{1};
    std::vector<EventIndex> m_failures;
};

} // namespace stopline::viewer
