// Collectives of so many ranks that their members share the work of a question.
#include "tests/unit/replay/support/script.h"

#include <gtest/gtest.h>

#include <random>

namespace stopline::replay::test {
namespace {

constexpr std::int32_t kCrowd = 70;
constexpr std::array kCrowdCalls{FunctionId::Barrier, FunctionId::Scan, FunctionId::Reduce,
                                 FunctionId::Allreduce, FunctionId::Bcast};

Trace crowdInCollectives() {
    Job job(kCrowd);
    for (std::int32_t rank = 0; rank < kCrowd; ++rank) {
        for (const FunctionId function : kCrowdCalls) {
            const bool hasRoot = function == FunctionId::Reduce || function == FunctionId::Bcast;
            job[std::size_t(rank)].collective(function, hasRoot ? 5 : kNoPeer);
        }
    }
    return job.trace;
}

TEST(LargeCollectives, QuestionsWhileTheMembersArriveLeaveTheFrontiersRight) {
    Trace trace = crowdInCollectives();
    trace.rules.digestEvents = 0;
    const Timeline plain = load(trace);
    trace.rules.digestEvents = 2;
    for (unsigned seed = 0; seed < 6; ++seed) {
        std::mt19937 random(seed);
        const auto next = [&](std::size_t ranks) { return seed % 2 == 0 ? 0 : random() % ranks; };
        const Timeline asked = load(trace, next, [&](Timeline& timeline) {
            if (timeline.callCount(RankId(0)) > 0 && random() % 40 == 0) {
                std::ignore = timeline.futureFrontier(before(0, 0));
            }
        });
        for (std::int32_t rank = 0; rank < kCrowd; rank += 3) {
            for (std::uint32_t call = 1; call <= kCrowdCalls.size(); ++call) {
                const Point point = after(rank, call);
                ASSERT_EQ(text(asked.pastFrontier(point)), text(plain.pastFrontier(point))) << seed;
                ASSERT_EQ(text(asked.futureFrontier(point)), text(plain.futureFrontier(point))) << seed;
            }
        }
    }
}

TEST(LargeCollectives, AllMembersWaitForTheFirstAbsentOne) {
    const Timeline timeline = load(crowdInCollectives());
    Cut now(kCrowd, {EventIndex{3}, true});
    now[50].inside = false;
    const Line line = timeline.rollback(now, RankId(30)).value();
    ASSERT_EQ(line.obstacles.size(), std::size_t{kCrowd - 2});
    for (const Obstacle& obstacle : line.obstacles) {
        EXPECT_EQ(obstacle.waitClause, "rank " + std::to_string(obstacle.rank.value()) +
                                           " waits in 3 MPI_Barrier for rank 30 to enter 3 MPI_Barrier");
    }
}

} // namespace
} // namespace stopline::replay::test
