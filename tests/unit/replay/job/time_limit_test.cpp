#include "replay/job/recorder/time_limit.h"

#include <gtest/gtest.h>

namespace stopline::replay {
namespace {

TEST(TimeLimit, ReadsTheDurationsOfSqueue) {
    const auto seconds = [](const char* text) {
        return parseSlurmDuration(QString::fromLatin1(text)).value_or(std::chrono::seconds(-1)).count();
    };
    EXPECT_EQ(seconds("0:07"), 7);
    EXPECT_EQ(seconds("59:58\n"), 3598);
    EXPECT_EQ(seconds("1:02:03"), 3723);
    EXPECT_EQ(seconds("365-00:00:01"), 31'536'001);
    for (const char* other : {"", "UNLIMITED", "NOT_SET", "INVALID", "12", "1-02:03", "-0:05"}) {
        EXPECT_EQ(seconds(other), -1) << other;
    }
}

} // namespace
} // namespace stopline::replay
