#include "replay/debugger/rewind/domino_graph.h"

#include <gtest/gtest.h>

#include <random>

namespace stopline::replay {
namespace {

/// Zeng's Fig. 3 as section 4.1 describes it. His I(p,x) is {p - 1, x - 1} here.
DominoGraph figureThree(bool dropped) {
    return {{{0, 10, 20}, {0, 10, 20}, {0, 10, 20}},
            {{0, 1, 1, 1, dropped},     // I1,1 to I2,1
             {1, 2, 0, 11, dropped},    // I2,1 to I1,2
             {0, 12, 1, 11, dropped},   // M4: I1,2 to I2,2
             {1, 12, 0, 21, dropped},   // M5: I2,2 to I1,3
             {1, 21, 2, 11, dropped},   // I2,3 to I3,2
             {2, 12, 0, 22, dropped}}}; // M8: I3,2 to I1,3
}

TEST(DominoGraph, WithoutALogFigureThreeRollsBackToTheFirstCheckpoint) {
    EXPECT_TRUE(figureThree(true).dependences({0, 2}).lastSends.contains({0, 0}));
}

TEST(DominoGraph, FigureThreeKeepsM5AndRegeneratesM8) {
    DominoGraph graph = figureThree(false);
    graph.dropRegenerable();
    EXPECT_FALSE(graph.messages()[3].dropped);
    EXPECT_TRUE(graph.messages()[5].dropped);
    const std::map<CheckpointInterval, std::uint64_t> expected{{{1, 2}, 21}, {{2, 1}, 12}};
    EXPECT_EQ(graph.dependences({0, 2}).lastSends, expected);
}

TEST(DominoGraph, KeepsAMessageSentBeforeTheOldestCheckpoint) {
    DominoGraph graph({{10}, {0}}, {{0, 5, 1, 5}});
    graph.dropRegenerable();
    EXPECT_FALSE(graph.messages()[0].dropped);
}

TEST(DominoGraph, NoIntervalDependsOnAnEarlierOneOfItsRank) {
    constexpr unsigned kRanks = 4;
    for (unsigned seed = 0; seed < 100; ++seed) {
        std::mt19937 random(seed);
        std::vector<std::vector<std::uint64_t>> checkpoints(kRanks, {0});
        std::vector<DominoMessage> messages;
        for (std::uint64_t time = 2; time < 400; time += 2) {
            messages.push_back(
                {int(random() % kRanks), time, int(random() % kRanks), time + 1 + random() % 9 * 2});
            if (random() % 8 == 0) {
                checkpoints[random() % kRanks].push_back(time);
            }
        }
        DominoGraph graph(checkpoints, messages);
        graph.dropRegenerable();
        for (const DominoMessage& message : messages) {
            const CheckpointInterval own = graph.intervalOf(message.receiver, message.receiveEvent);
            for (const auto& [other, last] : graph.dependences(own).lastSends) {
                ASSERT_TRUE(other.rank != own.rank || other.index >= own.index) << seed;
            }
        }
    }
}

} // namespace
} // namespace stopline::replay
