#include "tracelib/format/logs/data_log.h"

#include <gtest/gtest.h>

#include <random>

#define XXH_INLINE_ALL
#include <xxhash.h>

namespace stopline::trace {
namespace {

/// A receive of 20 bytes into two blocks of 8 bytes per element.
struct StridedReceiveRecord {
    CallRecord call{0, sizeof(StridedReceiveRecord), 1, 2, 3, 4};
    Effect effect{EffectKind::Received, 0, 1, 100, 20};
    Payload payload{0, 0, 64};
    Run run{0, 8, 2, 16};

    StridedReceiveRecord() { call.checksum = recordChecksum(call); }
    std::span<std::byte> bytes() { return std::as_writable_bytes(std::span(this, 1)); }
};

TEST(DataLog, AShortMessageFillsPartOfADerivedType) {
    StridedReceiveRecord record;
    ASSERT_NE(validRecord(record.bytes()), nullptr);
    std::vector<std::pair<std::int64_t, std::uint64_t>> blocks;
    forEachBlock(record.effect,
                 [&](std::int64_t offset, std::uint64_t bytes) { blocks.emplace_back(offset, bytes); });
    EXPECT_EQ(blocks, (decltype(blocks){{100, 8}, {116, 8}, {164, 4}}));
}

TEST(DataLog, TheHashIsXxh3OnEveryProcessor) {
    std::vector<unsigned char> bytes(70'000);
    for (std::size_t i = 0; i < bytes.size(); ++i) {
        bytes[i] = static_cast<unsigned char>(i * i / 7);
    }
    for (std::size_t size = 0; size + 8 < bytes.size(); size += 1 + size / 50) {
        ASSERT_EQ(contentHash(&bytes[size % 8], size), XXH3_64bits(&bytes[size % 8], size)) << size;
    }
}

TEST(DataLog, FindsEveryTruncationAndFlippedBit) {
    for (std::size_t bit = 0; bit < 8 * sizeof(StridedReceiveRecord); ++bit) {
        StridedReceiveRecord record;
        EXPECT_EQ(validRecord(record.bytes().first(bit / 8)), nullptr);
        record.bytes()[bit / 8] ^= std::byte{1} << bit % 8;
        EXPECT_EQ(validRecord(record.bytes()), nullptr);
    }
}

TEST(DataLog, FuzzedEffectsStayInsideTheirRecord) {
    for (unsigned seed = 0; seed < 5000; ++seed) {
        std::mt19937 random(seed);
        StridedReceiveRecord record;
        const auto effects = record.bytes().subspan(sizeof record.call);
        for (int i = 0; i < 4; ++i) {
            effects[random() % effects.size()] = std::byte(random() % (i < 2 ? 16 : 256));
        }
        record.call.checksum = recordChecksum(record.call);
        if (validRecord(record.bytes()) != nullptr) {
            std::uint64_t visited = 0;
            forEachEffect(effects, [&](const Effect& effect) { visited += effectBytes(effect); });
            ASSERT_EQ(visited, effects.size());
        }
    }
}

} // namespace
} // namespace stopline::trace
