// Plain vector clocks are the truth for those that share their tables.
#include "replay/analyses/checks/findings/one_sided/rank_clocks.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

namespace stopline::replay {
namespace {

class ClockedJob {
  public:
    explicit ClockedJob(std::size_t ranks) : m_clocks(ranks), m_plain(ranks, {Plain(ranks)}) {}

    /// Each of the receivers makes an event, which comes after all the sources.
    void synchronize(const std::vector<RankEvent>& sources, const std::vector<std::size_t>& receivers) {
        const RankClocks::SharedClock shared = m_clocks.unite(sources);
        Plain all(m_plain.size());
        for (const auto& [rank, event] : sources) {
            std::ranges::transform(all, m_plain[std::size_t(rank.value())][event], all.begin(),
                                   std::ranges::max);
        }
        for (const std::size_t rank : receivers) {
            Plain next = m_plain[rank].back();
            std::ranges::transform(next, all, next.begin(), std::ranges::max);
            next[rank] = m_plain[rank].size();
            m_plain[rank].push_back(next);
            m_clocks.pass(RankId(int(rank)), next[rank]);
            m_clocks.learn(RankId(int(rank)), shared);
        }
    }

    [[nodiscard]] RankEvent eventOf(std::size_t rank, std::size_t back) const {
        const std::size_t last = m_plain[rank].size() - 1;
        return {RankId(int(rank)), last - std::min(last, back)};
    }

    [[nodiscard]] bool agrees(std::size_t rank) const {
        Plain known;
        for (std::size_t other = 0; other < m_plain.size(); ++other) {
            known.push_back(m_clocks.known(RankId(int(rank)), RankId(int(other))));
        }
        return known == m_plain[rank].back();
    }

    [[nodiscard]] std::size_t bytes() const { return m_clocks.bytes(); }

  private:
    using Plain = std::vector<std::uint64_t>;

    RankClocks m_clocks;
    std::vector<std::vector<Plain>> m_plain; ///< It is indexed by rank and event.
};

TEST(RankClocks, KnowWhatPlainVectorClocksKnow) {
    for (unsigned seed = 0; seed < 12; ++seed) {
        std::mt19937 random(seed);
        const std::size_t ranks = 5 + 12 * seed;
        ClockedJob job(ranks);
        for (int step = 0; step < 400; ++step) {
            std::vector<RankEvent> sources;
            std::vector<std::size_t> receivers;
            if (random() % 8 != 0) {
                sources = {job.eventOf(random() % ranks, random() % 4)};
                receivers = {random() % ranks};
            } else {
                const std::size_t stride = 1 + random() % 3;
                for (std::size_t rank = random() % stride; rank < ranks; rank += stride) {
                    sources.push_back(job.eventOf(rank, random() % 3));
                    receivers.push_back(rank);
                }
            }
            job.synchronize(sources, receivers);
            for (const std::size_t rank : receivers) {
                ASSERT_TRUE(job.agrees(rank)) << "seed " << seed << ", step " << step;
            }
        }
    }
}

TEST(RankClocks, KeepAMessageAfterACollectiveInFewBytes) {
    constexpr std::size_t kRanks = 400;
    ClockedJob job(kRanks);
    std::vector<std::size_t> all;
    all.reserve(kRanks);
    for (std::size_t rank = 0; rank < kRanks; ++rank) {
        all.push_back(rank);
    }
    job.synchronize({}, all);
    std::vector<RankEvent> arrivals;
    std::ranges::transform(all, std::back_inserter(arrivals),
                           [&job](std::size_t rank) { return job.eventOf(rank, 0); });
    job.synchronize(arrivals, all);
    for (std::size_t rank = 0; rank < kRanks; rank += 2) {
        job.synchronize({job.eventOf(rank, 0)}, {rank + 1});
    }
    EXPECT_LT(job.bytes(), 128 * kRanks);
}

} // namespace
} // namespace stopline::replay
