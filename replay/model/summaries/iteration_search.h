#pragma once

#include "replay/model/summaries/iterations.h"

namespace stopline::replay {

/// Finds the loops of a rank, then the iterations of one of them. The caller owns it and computes it in
/// slices. The timeline must outlive it.
class IterationSearch {
  public:
    /// `loop` is a position in loops().
    IterationSearch(const Timeline& timeline, RankId rank, std::size_t loop);

    bool advance(Deadline deadline);
    [[nodiscard]] const std::vector<Loop>& loops() const { return m_loops; }
    /// Returns null if the rank has no such loop.
    [[nodiscard]] std::shared_ptr<const Iterations> iterations() const { return m_iterations; }

  private:
    const Timeline* m_timeline;
    RankId m_rank;
    std::size_t m_loop;
    std::optional<LoopFinder> m_finder;
    std::vector<Loop> m_loops;
    std::shared_ptr<Iterations> m_iterations;
};

/// Finds the rank on which an iteration differs first: by iteration number, then by the time of the call. The
/// caller owns it and computes it in slices. The timeline must outlive it.
class DifferenceSearch {
  public:
    DifferenceSearch(const Timeline& timeline, std::vector<RankId> ranks, std::size_t loop)
        : m_timeline(&timeline), m_ranks(std::move(ranks)), m_loop(loop) {}

    bool advance(Deadline deadline);
    [[nodiscard]] double progress() const { return double(m_next) / double(m_ranks.size() + 1); }
    /// Returns that rank's iterations, or those of another rank if none differs. Returns null if no rank has
    /// such a loop.
    [[nodiscard]] std::shared_ptr<const Iterations> earliest() const { return m_earliest; }

  private:
    const Timeline* m_timeline;
    std::vector<RankId> m_ranks;
    std::size_t m_loop;
    std::size_t m_next = 0;
    std::optional<IterationSearch> m_search;
    std::shared_ptr<const Iterations> m_earliest;
};

} // namespace stopline::replay
