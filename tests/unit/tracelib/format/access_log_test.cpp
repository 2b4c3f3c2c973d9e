#include "tracelib/format/logs/access_log.h"
#include "tracelib/machine/machine.h"

#include <gtest/gtest.h>

#include <random>
#include <vector>

namespace stopline::trace {
namespace {

std::vector<std::byte> encodedAccess(const AccessRecord& record) {
    std::vector<std::byte> bytes(1024);
    bytes.resize(encodeAccessRecord(record, bytes));
    return bytes;
}

AccessRecord stridedTransfer() {
    AccessRecord record;
    record.kind = AccessRecord::Kind::Transfer;
    record.writes = true;
    record.begin = 123'456'789'000;
    record.address = -3;
    record.bytes = 136;
    record.add({-8, 8, 3, 64});
    return record;
}

TEST(AccessLog, ATransferSurvivesEncoding) {
    const std::vector<std::byte> bytes = encodedAccess(stridedTransfer());
    AccessRecord read;
    ASSERT_EQ(decodeAccessRecord(bytes, read), bytes.size());
    EXPECT_TRUE(read.writes);
    EXPECT_EQ(read.begin, 123'456'789'000U);
    EXPECT_EQ(read.address, -3);
    ASSERT_EQ(read.regionCount, 1);
    EXPECT_EQ(read.regions[0], (Region{-8, 8, 3, 64}));
    for (std::size_t size = 0; size < bytes.size(); ++size) {
        EXPECT_EQ(decodeAccessRecord(std::span(bytes).first(size), read), 0U) << size;
    }
}

TEST(AccessLog, DamagedRecordsAreRejectedOrSound) {
    std::mt19937 random(1); // NOLINT(bugprone-random-generator-seed): the test must repeat
    int accepted = 0;
    for (int round = 0; round < 50'000; ++round) {
        std::vector<std::byte> bytes = encodedAccess(stridedTransfer());
        for (auto changes = 1 + random() % 4; changes > 0; --changes) {
            const auto at = bytes.begin() + std::ptrdiff_t(random() % bytes.size());
            *at = std::byte(random());
            bytes.insert(at, random() % 2 * (random() % 9), std::byte{0xff});
        }
        if (AccessRecord read; decodeAccessRecord(bytes, read) != 0) {
            ++accepted;
            ASSERT_LE(read.frameCount, AccessRecord::kMostFrames);
            for (const Region& region : read.usedRegions()) {
                ASSERT_GT(region.end(), region.begin);
                ASSERT_LT(region.end(), 3 * AccessRecord::kLimit);
            }
        }
    }
    EXPECT_GT(accepted, 1000);
}

TEST(AccessWidth, KnowsCommonMovesAndGuessesNoOthers) {
    struct Row {
        const char* instruction;
        std::vector<std::uint8_t> code;
        machine::AccessWidth width;
    };
    const Row rows[] = {{"mov (%rax),%ecx", {0x8b, 0x08}, {4, false}},
                        {"mov %rcx,(%rax)", {0x48, 0x89, 0x08}, {8, false}},
                        {"mov %cx,(%rax)", {0x66, 0x89, 0x08}, {2, false}},
                        {"movzbl (%rax),%ecx", {0x0f, 0xb6, 0x08}, {1, false}},
                        {"cmovne (%rax),%ecx", {0x0f, 0x45, 0x08}, {1, true}},
                        {"movsd (%rax),%xmm0", {0xf2, 0x0f, 0x10, 0x00}, {8, true}},
                        {"addss (%rax),%xmm0", {0xf3, 0x0f, 0x58, 0x00}, {4, true}},
                        {"movups %xmm8,(%rax)", {0x44, 0x0f, 0x11, 0x00}, {16, true}},
                        {"movd (%rax),%xmm0", {0x66, 0x0f, 0x6e, 0x00}, {1, true}},
                        {"vmovdqu (%rax),%ymm0", {0xc5, 0xfe, 0x6f, 0x00}, {32, true}},
                        {"vbroadcastsd (%rax),%ymm0", {0xc4, 0xe2, 0x7d, 0x19, 0x00}, {1, true}},
                        {"vmovupd (%rax),%zmm0", {0x62, 0xf1, 0xfd, 0x48, 0x10, 0x00}, {64, true}},
                        {"vmovupd (%rax),%zmm0{%k1}", {0x62, 0xf1, 0xfd, 0x49, 0x10, 0x00}, {1, true}}};
    for (const Row& row : rows) {
        EXPECT_EQ(machine::accessWidth(row.code.data()), row.width) << row.instruction;
    }
}

} // namespace
} // namespace stopline::trace
