#include "replay/debugger/session/over_time/interval_choice.h"

#include <gtest/gtest.h>
#include <string>

namespace stopline::replay::test {

namespace {

/// The condition becomes true at `onset`: 2k + 1 lies inside interval k, and 2k in the step across its start.
/// A suspect interval has an x. Returns the replayed spans.
std::string replayedSpans(std::string_view hints, std::size_t onset, bool isThorough = false) {
    std::vector<bool> suspects;
    for (const char hint : hints) {
        suspects.push_back(hint == 'x');
    }
    IntervalChoice choice(suspects, isThorough);
    std::string text;
    while (const std::optional<IntervalChoice::Span> span = choice.next()) {
        text += std::to_string(span->first) +
                (span->last != span->first ? "-" + std::to_string(span->last) : "") + ' ';
        if (2 * span->first < onset && onset <= 2 * span->last + 1) {
            return text + "found";
        }
        choice.note(*span, onset <= 2 * span->first ? IntervalChoice::Outcome::HoldsFromStart
                                                    : IntervalChoice::Outcome::NeverHolds);
    }
    return text + "none";
}

TEST(IntervalChoice, FollowsARightHint) {
    EXPECT_EQ(replayedSpans("...xxxx", 7), "3 found");
}

TEST(IntervalChoice, GoesOnInTheNeighbouringInterval) {
    EXPECT_EQ(replayedSpans("...xxxx", 9), "3 4 found");
    EXPECT_EQ(replayedSpans("...xxxx", 5), "3 2 found");
    EXPECT_EQ(replayedSpans("...xxxx", 6), "3 2 2-3 found");
    EXPECT_EQ(replayedSpans(".x...xx", 11), "1 5 found");
}

TEST(IntervalChoice, HalvesTheRestIfAllHintsMislead) {
    EXPECT_EQ(replayedSpans("xxxxxxxxxxxxxxxx", 23), "0 1 9 13 11 found");
    EXPECT_EQ(replayedSpans("xxxxx", 7, true), "0 1 2 3 found");
}

TEST(IntervalChoice, EndsAtBothEndsOfTheRun) {
    EXPECT_EQ(replayedSpans("..xx", 0), "2 1 0 none");
    EXPECT_EQ(replayedSpans("...x", 100), "3 none");
}

TEST(IntervalChoice, FindsEachOnsetWithAnyHints) {
    constexpr std::size_t kIntervals = 7;
    for (unsigned bits = 0; bits < 1U << (kIntervals - 1); ++bits) {
        std::string hints(kIntervals, 'x');
        for (std::size_t i = 0; i + 1 < kIntervals; ++i) {
            hints[i] = (bits >> i & 1U) != 0 ? 'x' : '.';
        }
        for (std::size_t onset = 1; onset < 2 * kIntervals; ++onset) {
            EXPECT_TRUE(replayedSpans(hints, onset).ends_with("found")) << hints << ' ' << onset;
        }
    }
}

} // namespace

} // namespace stopline::replay::test
