#include "replay/debugger/job/recorder/image_queue.h"

#include <gtest/gtest.h>

namespace stopline::replay {
namespace {

/// Starts all images that can start, and names them as "2f" for a final state and "2c0" for a checkpoint.
std::string startImages(ImageQueue& queue) {
    std::string names;
    while (const auto item = queue.take()) {
        names += (names.empty() ? "" : " ") + std::to_string(item->rank.value()) +
                 (item->request.finalState ? "f" : "c" + std::to_string(item->request.checkpoint));
    }
    return names;
}

TEST(ImageQueue, TheFailedRankIsCompletedFirst) {
    ImageQueue queue(false);
    queue.add(RankId(2), QStringLiteral("a"), true, 2);
    queue.add(RankId(0), QStringLiteral("a"), true, 1);
    queue.add(RankId(1), QStringLiteral("b"), false, 1);
    for (const char* expected : {"2f", "2c0", "2c1"}) {
        EXPECT_EQ(startImages(queue), expected);
        queue.finish(RankId(2), true);
    }
    EXPECT_EQ(startImages(queue), "0f 1c0");
    EXPECT_EQ(queue.savedRanks(), std::vector{RankId(2)});
}

TEST(ImageQueue, AJobThatGoesOnWaitsOnlyForFinalStates) {
    ImageQueue queue(true);
    queue.add(RankId(0), QStringLiteral("a"), true, 1);
    queue.add(RankId(1), QStringLiteral("a"), true, 1);
    EXPECT_EQ(startImages(queue), "0f 1f");
    queue.finish(RankId(0), true);
    EXPECT_EQ(startImages(queue), "");
    queue.finish(RankId(1), true);
    EXPECT_FALSE(queue.hasFinalStates());
    EXPECT_EQ(startImages(queue), "0c0 1c0");
}

TEST(ImageQueue, EachHostHasItsOwnWriters) {
    ImageQueue queue(true);
    for (int rank = 0; rank < 7; ++rank) {
        queue.add(RankId(rank), rank < 6 ? QStringLiteral("a") : QStringLiteral("b"), true, 0);
    }
    EXPECT_EQ(startImages(queue), "0f 1f 2f 3f 6f");
    queue.finish(RankId(6), true);
    EXPECT_EQ(startImages(queue), "");
    queue.close();
    for (int rank = 0; rank < 4; ++rank) {
        EXPECT_FALSE(queue.isEmpty());
        queue.finish(RankId(rank), true);
        EXPECT_EQ(startImages(queue), "");
    }
    EXPECT_TRUE(queue.isEmpty());
}

TEST(ImageQueue, OlderCheckpointsNeedTheNewestButNotTheFinalState) {
    ImageQueue queue(false);
    queue.add(RankId(0), QStringLiteral("a"), true, 2);
    EXPECT_EQ(startImages(queue), "0f");
    queue.finish(RankId(0), false);
    EXPECT_EQ(queue.take().value_or(ImageQueue::Item{.request = {.age = 9}}).request.age, 0U);
    queue.finish(RankId(0), false);
    EXPECT_TRUE(queue.isEmpty());
    EXPECT_TRUE(queue.savedRanks().empty());
}

} // namespace
} // namespace stopline::replay
