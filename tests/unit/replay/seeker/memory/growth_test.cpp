// The precompiled header has the keywords of Qt.
#undef emit
#undef slots

#include "replay/seeker/questions/memory/access_search.h"

#include <gtest/gtest.h>

namespace stopline::memory {
namespace {

bool grows(const std::function<std::uint64_t(std::uint64_t)>& bytesAt) {
    std::vector<Sample> samples(32);
    for (std::uint64_t i = 0; i < samples.size(); ++i) {
        samples[i] = {i, bytesAt(i), 1};
    }
    return keepsGrowing(samples);
}

TEST(Growth, NeedsARiseThroughTheWholeRun) {
    EXPECT_TRUE(grows([](std::uint64_t i) { return 100 * i; }));
    EXPECT_TRUE(grows([](std::uint64_t i) { return 100 * (i / 6); }));        // few iterations
    EXPECT_TRUE(grows([](std::uint64_t i) { return i < 31 ? 100 * i : 0; })); // freed at the end
    EXPECT_FALSE(grows([](std::uint64_t) { return 100; }));
    EXPECT_FALSE(grows([](std::uint64_t i) { return 100 * std::min<std::uint64_t>(i, 12); })); // a set-up
    EXPECT_FALSE(grows([](std::uint64_t i) { return 100 * (i % 5); })); // a buffer that is emptied
    EXPECT_FALSE(keepsGrowing({}));
}

} // namespace
} // namespace stopline::memory
