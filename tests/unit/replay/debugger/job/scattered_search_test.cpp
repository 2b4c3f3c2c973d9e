#include "replay/debugger/job/scattered_search.h"

#include <gtest/gtest.h>

#include <vector>

namespace stopline::replay {
namespace {

TEST(ScatteredSearch, AsksAboutEachElementOnce) {
    for (const int size : {0, 1, 2, 72, 1000, 16'384}) {
        std::vector<int> asked(std::size_t(size), 0);
        EXPECT_TRUE(allOfScattered(std::views::iota(0, size), [&](int one) {
            ++asked[std::size_t(one)];
            return true;
        }));
        EXPECT_EQ(asked, std::vector<int>(std::size_t(size), 1));
    }
}

TEST(ScatteredSearch, AsksLittleWhileTheRanksEndInEitherOrder) {
    constexpr int kRanks = 16'384;
    for (const bool ascends : {true, false}) {
        int questions = 0;
        for (int ended = 1; ended <= kRanks; ++ended) {
            const auto hasEnded = [&](int rank) {
                ++questions;
                return (ascends ? rank : kRanks - 1 - rank) < ended;
            };
            ASSERT_EQ(allOfScattered(std::views::iota(0, kRanks), hasEnded), ended == kRanks);
        }
        EXPECT_LT(questions, 30 * kRanks);
    }
}

} // namespace
} // namespace stopline::replay
