#include "gdbmi/gdb/shared_tokens.h"

#include <gtest/gtest.h>

namespace stopline::mi {
namespace {

TEST(SharedTokens, EqualRequestsGetEqualTokensThatOnlyGrow) {
    SharedTokens tokens;
    // Only the first gdb has been asked for a stack. The argument is the least token that a gdb may get.
    EXPECT_EQ(tokens.tokenFor("-stack-list-frames", 1), 1U);
    EXPECT_EQ(tokens.tokenFor("-exec-next", 1), 2U);
    EXPECT_EQ(tokens.tokenFor("-exec-next", 2), 2U);
    EXPECT_EQ(tokens.tokenFor("-exec-next", 3), 3U);
    EXPECT_EQ(tokens.tokenFor("-stack-list-frames", 4), 4U);
    EXPECT_EQ(tokens.tokenFor("-stack-list-frames", 3), 4U);
}

} // namespace
} // namespace stopline::mi
