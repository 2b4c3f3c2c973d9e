#include "tracelib/format/data/type_signature.h"

#include <gtest/gtest.h>

#include <random>

namespace stopline::trace {
namespace {

TypeSignature signatureNamed(std::string_view name, std::uint8_t bytes) {
    return {1, false, {{basicTypeIndex(name), bytes, 1}}};
}

TEST(TypeSignature, IsStoredWithEveryLength) {
    TypeSignature signature;
    for (std::int64_t runs = 0; runs <= 17; ++runs) {
        EXPECT_EQ(signature.length, std::min<std::int64_t>(runs, 16));
        EXPECT_EQ(signature.truncated, runs == 17);
        const StoredSignature stored(signature);
        EXPECT_TRUE(StoredSignature::decode(stored.words[0], stored.further()) == signature) << runs;
        signature.append(runs % 2 == 0 ? signatureNamed("MPI_DOUBLE", 8) : signatureNamed("MPI_INT", 4),
                         8000 * (runs + 1));
    }
}

TEST(TypeSignature, DecodesOnlyTheLongDoubleOfItsProcessor) {
    constexpr std::uint8_t kOfX86 = 36;
    constexpr std::uint8_t kOfArm = 69;
    EXPECT_EQ(basicTypeIndex("MPI_LONG_DOUBLE"), kOfX86);
    EXPECT_TRUE(basicTypes()[kOfX86].longDouble);
    EXPECT_EQ(basicTypes()[kOfArm].name, "MPI_LONG_DOUBLE");
    EXPECT_FALSE(basicTypes()[kOfArm].longDouble);
}

TEST(TypeSignature, DecodesTheWordOfVersion1) {
    const TypeSignature expected{
        2, false, {{basicTypeIndex("MPI_INT32_T"), 4, 1}, {basicTypeIndex("MPI_DOUBLE"), 8, 255}}};
    EXPECT_TRUE(StoredSignature::decode(0xbff'401, {}) == expected);
    EXPECT_EQ(StoredSignature::decode(0, {}).length, 0);
}

TEST(TypeSignature, DamagedWordsGiveNoInvalidRun) {
    std::mt19937_64 random(1); // NOLINT(bugprone-random-generator-seed): repeatable
    for (int round = 0; round < 20000; ++round) {
        const std::uint64_t first = random();
        const std::vector<std::uint64_t> further(random() % 17, random());
        const TypeSignature signature = StoredSignature::decode(first, further);
        ASSERT_LE(signature.length, TypeSignature::kMostRuns);
        for (const TypeSignature::Run& run : std::span(signature.runs, signature.length)) {
            ASSERT_TRUE(run.type < basicTypes().size() && run.bytes > 0 && run.count > 0);
        }
    }
}

} // namespace
} // namespace stopline::trace
