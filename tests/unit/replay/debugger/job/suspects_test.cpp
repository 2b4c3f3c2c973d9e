#include "replay/debugger/job/recorder/suspects.h"
#include "tests/unit/replay/model/timeline/wait_texts.h"

#include <gtest/gtest.h>

namespace stopline::replay {
namespace {

using Numbers = std::vector<int>;

Numbers suspectsOf(const test::Job& job, std::optional<int> failed, std::size_t most = 8,
                   const std::vector<EventIndex>& keptFrom = {}) {
    Numbers numbers;
    for (const RankId rank : findSuspects(
             job.timeline(), failed ? std::optional(RankId(*failed)) : std::nullopt, keptFrom, most)) {
        numbers.push_back(rank.value());
    }
    return numbers;
}

void passMessage(test::Job& job, int from, int to) {
    job[std::size_t(from)].send(to);
    job[std::size_t(to)].recv(from);
}

TEST(Suspects, LatestSendersComeFirstAndThenTheirSenders) {
    test::Job job(6);
    passMessage(job, 0, 1);
    passMessage(job, 1, 4);
    passMessage(job, 3, 4);
    passMessage(job, 4, 5);
    EXPECT_EQ(suspectsOf(job, 4), Numbers({4, 3, 1, 0}));
    EXPECT_EQ(suspectsOf(job, 4, 2), Numbers({4, 3}));
}

TEST(Suspects, MessagesBeforeTheKeptStretchDoNotCount) {
    test::Job job(3);
    passMessage(job, 1, 0);
    const EventIndex kept = job.timeline().lastEvent(RankId(0));
    passMessage(job, 2, 0);
    EXPECT_EQ(suspectsOf(job, 0, 8, {kept}), Numbers({0, 2}));
}

TEST(Suspects, MembersOfCollectivesFollowTheSenders) {
    test::Job job(5);
    passMessage(job, 4, 2);
    for (std::size_t rank = 0; rank < 5; ++rank) {
        job[rank].collective(trace::FunctionId::Bcast, 3);
        job[rank].collective(trace::FunctionId::Allreduce);
    }
    EXPECT_EQ(suspectsOf(job, 2, 4), Numbers({2, 3, 4, 0}));
}

TEST(Suspects, AHangBeginsWithTheRankThatWaitsForNobody) {
    test::Job job(5);
    passMessage(job, 1, 3);
    for (const std::size_t rank : {0U, 1U, 2U, 4U}) {
        test::blockedBarrier(job, rank);
    }
    EXPECT_EQ(suspectsOf(job, std::nullopt), Numbers({3, 1}));
}

TEST(Suspects, ADeadlockBeginsWithItsCircle) {
    test::Job job(4);
    test::blockedRecv(job, 0, 2);
    test::blockedRecv(job, 2, 3);
    test::blockedRecv(job, 3, 2);
    EXPECT_EQ(suspectsOf(job, std::nullopt), Numbers({2, 3}));
}

} // namespace
} // namespace stopline::replay
