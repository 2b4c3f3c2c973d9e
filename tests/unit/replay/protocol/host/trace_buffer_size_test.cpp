#include "replay/protocol/host/trace_buffer_size.h"

#include <gtest/gtest.h>

namespace stopline::agent {
namespace {

TEST(TraceBufferSize, FitsBesideAJobThatFillsItsHost) {
    constexpr std::uint64_t kGibibyte = std::uint64_t{1} << 30;
    EXPECT_EQ(traceBufferBytesFor(UINT64_MAX, 256 * kGibibyte, 128), kGibibyte / 16);
    EXPECT_EQ(traceBufferBytesFor(UINT64_MAX, 256 * kGibibyte, 4), kGibibyte);
    EXPECT_EQ(traceBufferBytesFor(2 * kGibibyte, 256 * kGibibyte, 4), kGibibyte / 128);
    EXPECT_EQ(traceBufferBytesFor(UINT64_MAX, kGibibyte, 1000), 256U << 10);
}

} // namespace
} // namespace stopline::agent
