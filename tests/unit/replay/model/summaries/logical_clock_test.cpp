#include "replay/model/summaries/logical_clock.h"
#include "tests/unit/replay/support/script.h"
#include "tests/unit/replay/support/simulator.h"

#include <gtest/gtest.h>

namespace stopline::replay::test {
namespace {

using Steps = std::vector<std::vector<std::uint64_t>>;

Steps stepsOf(const Timeline& timeline, LogicalClock& clock) {
    clock.update();
    while (!clock.advance(Deadline(std::chrono::milliseconds(0)))) {
    }
    Steps steps(std::size_t(timeline.rankCount()));
    for (int rank = 0; rank < timeline.rankCount(); ++rank) {
        for (std::uint64_t event = 1; event <= timeline.lastEvent(RankId{rank}).value(); ++event) {
            steps[std::size_t(rank)].push_back(clock.step(RankId{rank}, EventIndex{event}));
        }
    }
    return steps;
}

Steps stepsOf(const Timeline& timeline) {
    LogicalClock clock(timeline);
    return stepsOf(timeline, clock);
}

void expectForward(const Timeline& timeline, LogicalClock& clock) {
    for (const auto& steps : stepsOf(timeline, clock)) {
        EXPECT_EQ(std::ranges::adjacent_find(steps, std::greater_equal{}), steps.end());
    }
    for (const Message& message : timeline.messages()) {
        if (message.state == MessageState::Matched) {
            EXPECT_LT(clock.step(message.sender, timeline.call(*message.send).begin),
                      clock.step(message.receiver, timeline.call(*message.done).end));
        }
    }
}

TEST(LogicalClock, ReceivesWaitAndCollectivesLineUp) {
    Job job(3);
    job[0].send(1);
    job[0].send(1);
    job[0].send(2);
    job[1].recv(0);
    job[1].recv(0);
    job[2].recv(0);
    for (RankScript& rank : job.ranks) {
        rank.collective(FunctionId::Barrier);
    }
    EXPECT_EQ(stepsOf(job.timeline()),
              (Steps{{1, 2, 3, 4, 5, 6, 7, 8, 9, 10}, {1, 2, 3, 4, 5, 6, 9, 10}, {1, 2, 3, 8, 9, 10}}));
}

TEST(LogicalClock, AMessageThatOvertakesABroadcastSplitsIt) {
    Job job(2);
    job[0].collective(FunctionId::Bcast, 0);
    job[0].send(1);
    job[1].recv(0);
    job[1].collective(FunctionId::Bcast, 0);
    EXPECT_EQ(stepsOf(job.timeline()), (Steps{{1, 2, 3, 4, 5, 6}, {1, 2, 3, 6, 7, 8}}));
}

TEST(LogicalClock, AContradictoryTraceGetsSteps) {
    Job job(2);
    for (const int rank : {0, 1}) {
        job[std::size_t(rank)].recv(1 - rank);
        job[std::size_t(rank)].send(1 - rank);
    }
    EXPECT_EQ(stepsOf(job.timeline()), (Steps{{1, 2, 3, 4, 5, 6}, {1, 2, 3, 6, 7, 8}}));
}

TEST(LogicalClock, MessagesOfRandomProgramsPointForward) {
    for (std::uint64_t seed = 0; seed < 300; ++seed) {
        SCOPED_TRACE(seed);
        Random random(seed);
        RunOptions options;
        options.seed = seed;
        const Outcome outcome = run(randomProgram(random), options);
        if (outcome.ambiguous) {
            continue;
        }
        std::size_t left = 0;
        for (const RankTrace& rank : outcome.trace.ranks) {
            left += rank.events.size();
        }
        std::optional<LogicalClock> growing;
        const Timeline whole = load(
            outcome.trace, [&](std::size_t count) { return below(random, count); },
            [&](const Timeline& timeline) {
                if (!growing) {
                    growing.emplace(timeline);
                }
                if (--left == 0) {
                    expectForward(timeline, *growing);
                } else if (chance(random, 10)) {
                    stepsOf(timeline, *growing);
                }
            });
        LogicalClock atOnce(whole);
        expectForward(whole, atOnce);
    }
}

TEST(LogicalClock, ALongRunIsCompressed) {
    constexpr std::uint64_t kRounds = 30'000;
    Job job(2);
    for (std::uint64_t i = 0; i < kRounds; ++i) {
        job[0].send(1);
        job[1].recv(0);
    }
    const Timeline timeline = job.timeline();
    LogicalClock clock(timeline);
    EXPECT_EQ(stepsOf(timeline, clock)[1].back(), 2 * kRounds + 2);
    EXPECT_LT(clock.bytes(), 4 * kRounds); // one byte an event
}

} // namespace
} // namespace stopline::replay::test
