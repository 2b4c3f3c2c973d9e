// Finding a place between two events again.
#include "replay/debugger/rewind/frame_values.h"

#include <gtest/gtest.h>

namespace stopline::replay {
namespace {

FrameValues frame(int i, double sum, int garbage) {
    return {{{0, "i"}, std::to_string(i)},
            {{0, "sum"}, std::to_string(sum)},
            {{0, "unset"}, std::to_string(garbage)},
            {{1, "argc"}, "1"}};
}

TEST(Visits, AllValuesAreTheSame) {
    VisitSearch search;
    const FrameValues wanted = frame(1, 0.5, 7);
    EXPECT_FALSE(search.look(1, wanted, frame(0, 0, 7)));
    EXPECT_TRUE(search.look(2, wanted, frame(1, 0.5, 7)));
}

TEST(Visits, WhatIsDifferentAtEveryVisitDoesNotCount) {
    VisitSearch search;
    const FrameValues wanted = frame(2, 1.5, 7);
    EXPECT_FALSE(search.look(1, wanted, frame(0, 0, 99)));
    EXPECT_FALSE(search.look(2, wanted, frame(1, 0.5, 99)));
    EXPECT_TRUE(search.look(3, wanted, frame(2, 1.5, 99)));
}

TEST(Visits, TheFirstIsKnownWhenTheOthersHaveBeenSeen) {
    VisitSearch search;
    const FrameValues wanted = frame(0, 0, 7);
    EXPECT_FALSE(search.look(1, wanted, frame(0, 0, 99)));
    for (int visit = 2; visit <= 10; ++visit) {
        EXPECT_FALSE(search.look(visit, wanted, frame(visit - 1, visit * 0.5, 99))) << visit;
    }
    EXPECT_EQ(search.best(), 1);
    EXPECT_TRUE(search.unique());
}

TEST(Visits, WhatChangesIsNoGarbage) {
    VisitSearch search;
    const FrameValues wanted = frame(5, 1.5, 7);
    EXPECT_FALSE(search.look(1, wanted, frame(5, 0, 1)));
    EXPECT_FALSE(search.look(2, wanted, frame(5, 0.5, 1))); // the sum changes and is not there yet
    EXPECT_TRUE(search.look(3, wanted, frame(5, 1.5, 1)));
}

TEST(Visits, SeveralThatAreAsLikeItAreNotOne) {
    VisitSearch search;
    EXPECT_FALSE(search.best().has_value());
    const FrameValues wanted = frame(5, 1, 7);
    EXPECT_FALSE(search.look(1, wanted, frame(4, 1, 1)));
    EXPECT_FALSE(search.look(2, wanted, frame(4, 1, 1)));
    EXPECT_EQ(search.best(), 1);
    EXPECT_FALSE(search.unique());
}

} // namespace
} // namespace stopline::replay
