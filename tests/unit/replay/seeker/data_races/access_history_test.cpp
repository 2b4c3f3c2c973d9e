#include "replay/seeker/questions/data_races/access_history.h"

#include <gtest/gtest.h>

#include <random>
#include <set>

namespace stopline::races {
namespace {

/// Compares each access with all earlier ones.
class CompleteHistory {
  public:
    std::set<SiteId> add(const Strand& strand, Access access, const AccessHistory::Pieces& pieces) {
        std::set<SiteId> racing;
        access.chain = strand.chain;
        access.time = strand.now;
        for (std::uint64_t i = 0; i < pieces.count * pieces.bytes; ++i) {
            std::vector<Access>& earlier =
                m_bytes[pieces.first + i / pieces.bytes * pieces.stride + i % pieces.bytes];
            for (const Access& old : earlier) {
                if (old.time > strand.clock.at(old.chain) && (old.writes || access.writes) &&
                    !(old.isAtomic && access.isAtomic)) {
                    racing.insert(old.site);
                }
            }
            earlier.push_back(access);
        }
        return racing;
    }

  private:
    std::map<Address, std::vector<Access>> m_bytes;
};

TEST(AccessHistory, AgreesWithACompleteHistory) {
    constexpr Address kNearPageEnd = 0x10'0000 - 200;
    std::mt19937 random(1); // NOLINT(bugprone-random-generator-seed, cert-msc32-c, cert-msc51-cpp)
    std::set<SiteId> reported;
    AccessHistory history(
        [&](const Access& earlier, const Access&, Address) { reported.insert(earlier.site); });
    CompleteHistory complete;
    Strands strands;
    const std::array threads{strands.begin({}), strands.begin({}), strands.begin({})};
    VectorClock lock;
    int races = 0;
    for (SiteId site = 1; site < 5000; ++site) {
        const auto thread = std::uint32_t(random() % threads.size());
        Strand& strand = *threads.at(thread);
        if (random() % 4 == 0) {
            Strands::release(strand, lock);
            strands.acquire(strand, lock);
        }
        const Access access{
            .site = site, .thread = thread, .writes = random() % 3 == 0, .isAtomic = random() % 4 == 0};
        const AccessHistory::Pieces pieces{kNearPageEnd + random() % 400, 1 + random() % 9, 1 + random() % 3,
                                           random() % 20};
        reported.clear();
        history.add(strand, access, pieces, false);
        const std::set<SiteId> expected = complete.add(strand, access, pieces);
        ASSERT_TRUE(std::ranges::includes(expected, reported) && expected.empty() == reported.empty())
            << site;
        races += expected.empty() ? 0 : 1;
    }
    EXPECT_GT(races, 500);
    EXPECT_LT(races, 4500);
}

TEST(AccessHistory, KeepsOldAccessesWhileItCollectsGarbage) {
    std::vector<Address> reported;
    AccessHistory history(
        [&](const Access&, const Access&, Address address) { reported.push_back(address); });
    Strands strands;
    const auto writer = strands.begin({});
    const auto reader = strands.begin({});
    for (int i = 0; i < 2'000'000; ++i) {
        strands.tick(*writer);
        history.add(*writer, {.site = 1, .writes = true}, {i == 1000 ? 64U : 128U, 16}, false);
    }
    EXPECT_LT(history.bytes(), 8U << 20);
    history.clear(0, 72);
    history.add(*reader, {.site = 2, .thread = 1}, {0, 100}, false);
    EXPECT_EQ(reported, std::vector<Address>{72});
}

} // namespace
} // namespace stopline::races
