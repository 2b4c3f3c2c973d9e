#include "replay/debugger/job/recorder/fetch_rounds.h"

#include <gtest/gtest.h>

namespace stopline::replay {
namespace {

TEST(FetchRounds, ARoundTakesThePeriodUnlessTheRecorderIsBusy) {
    using namespace std::chrono_literals;
    FetchRounds rounds([](std::int32_t) { return true; });
    rounds.start(4);
    EXPECT_EQ(rounds.restAfter({.ranks = 1, .work = 100ms}), 250ms);
    rounds.start(16'384);
    EXPECT_EQ(rounds.restAfter({.ranks = 128, .work = 100us}), 7ms);
    EXPECT_EQ(rounds.restAfter({.ranks = 128, .work = 3ms}), 33ms);
    EXPECT_EQ(rounds.restAfter({.ranks = 128, .work = 1s}), 640ms);
}

} // namespace
} // namespace stopline::replay
