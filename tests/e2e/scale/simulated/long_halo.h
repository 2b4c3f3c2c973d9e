#pragma once

#include "tests/e2e/scale/simulated/simulated_hosts.h"

#include <set>

namespace stopline::simulated {

/// A halo exchange on a ring, with 6 calls in each step and 10,000 calls per second. After its steps, the
/// last rank waits for a message, and the others wait for it in MPI_Allreduce. The job computes the counts
/// and the last events of a rank directly, so its length costs nothing until somebody asks for all events.
class LongHalo final : public Job {
  public:
    LongHalo(int ranks, std::uint64_t steps);

    [[nodiscard]] int ranks() const override { return int(m_images.size()); }
    bool advance(std::chrono::milliseconds time) override;
    [[nodiscard]] const trace::RankImage& imageOf(int rank) override { return m_images[std::size_t(rank)]; }
    [[nodiscard]] const trace::RankImage& wholeImageOf(int rank) override;
    [[nodiscard]] std::optional<trace::TraceExcerpt> excerptOf(int rank, std::uint64_t known,
                                                               std::uint64_t most) override;
    [[nodiscard]] std::string stackOf(int rank) const override;

  private:
    [[nodiscard]] std::string blocksFrom(int rank, std::uint64_t first) const;

    std::uint64_t m_steps;
    std::uint64_t m_lastEvent = 0;                 ///< It is 0 until the job runs.
    std::vector<trace::RankImage> m_images;        ///< They have no events.
    std::vector<std::vector<std::uint32_t>> m_ids; ///< These are the ids of MPI_Init, one step and the end.
    trace::RankImage m_whole;
    bool m_givesAllEvents = false; ///< At first, only excerpts have events.
    std::set<int> m_excerpted;     ///< These ranks have given an excerpt, and so give all events too.
};

} // namespace stopline::simulated
