#include "replay/seeker/mechanisms/probe/breakpoints.h"
#include "replay/seeker/mechanisms/probe/buffer_layout.h"

#include <gtest/gtest.h>

namespace stopline::seek {

TEST(BufferLayout, MapsEveryByteBothWays) {
    // Two and a half elements, each with a block of 4 bytes and three blocks that run downwards.
    const BufferLayout layout{1000, 25, 100, {{50, 4, 1, 0}, {20, 2, 3, -10}}};
    EXPECT_EQ(layout.addressOf(3), 1053U);
    EXPECT_EQ(layout.addressOf(17), 1111U);
    std::uint64_t covered = 0;
    for (Address address = 900; address < 1400; ++address) {
        if (const auto offset = layout.offsetOf(address)) {
            EXPECT_EQ(layout.addressOf(*offset), address);
            ++covered;
        }
    }
    EXPECT_EQ(covered, layout.bytes);
}

TEST(WriteTriggers, AreAlignedAndCoverTheRange) {
    for (Address first = 64; first < 72; ++first) {
        for (std::uint64_t size = 1; size <= 16; ++size) {
            Address next = first;
            for (const Trigger& piece : writeTriggers(first, size)) {
                EXPECT_EQ(piece.address, next);
                EXPECT_EQ(piece.address % piece.size, 0U);
                next += piece.size;
            }
            EXPECT_EQ(next, first + size);
        }
    }
    EXPECT_EQ(writeTriggers(64, 8).size(), 1U);
}

} // namespace stopline::seek
