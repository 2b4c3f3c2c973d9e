// The compressed containers against std::vector.
#include "replay/model/timeline/storage/id_list.h"
#include "replay/model/timeline/storage/packed_array.h"

#include <gtest/gtest.h>

#include <future>
#include <random>

namespace stopline::replay::test {
namespace {

constexpr std::size_t kPageRows = PackedPages::kPageRows;

std::uint32_t randomWord(std::mt19937& random) {
    return static_cast<std::uint32_t>(random());
}

/// Rows that grow by the same amount in each period, with one word in `noise` replaced.
std::vector<std::uint32_t> loopRows(std::mt19937& random, std::size_t rows, std::size_t width,
                                    std::size_t period, std::uint32_t noise) {
    std::vector<std::uint32_t> words(rows * width);
    const std::size_t lag = period * width;
    const std::size_t growth = random() % 3; // none, by column, by column and phase
    for (std::size_t i = 0; i < words.size(); ++i) {
        const std::size_t step = growth * (1 + i % (growth == 1 ? width : lag));
        words[i] = i < lag ? randomWord(random) : words[i - lag] + static_cast<std::uint32_t>(step);
    }
    for (std::uint32_t& word : words) {
        word = noise != 0 && random() % noise == 0 ? randomWord(random) : word;
    }
    return words;
}

TEST(PageCodec, RestoresEveryPage) {
    for (std::uint32_t seed = 0; seed < 300; ++seed) {
        std::mt19937 random(seed);
        PageEncoder encoder;
        const std::size_t width = 1 + random() % 15;
        for (const std::size_t rows : {kPageRows, random() % kPageRows, random() % 3}) {
            const std::size_t period = 1 + random() % (seed % 2 == 0 ? 4 : 200);
            const auto words = loopRows(random, rows, width, period, std::array{0U, 1U, 100U}.at(seed % 3));
            constexpr std::uint32_t kGuard = 0x5a5a5a5a;
            std::vector<std::uint32_t> decoded(words.size() + 1, kGuard);
            decodePage(encoder.encode(words.data(), rows, width), width, decoded.data());
            ASSERT_EQ(decoded.back(), kGuard) << seed;
            decoded.pop_back();
            ASSERT_EQ(decoded, words) << seed;
        }
    }
}

TEST(PageCodec, StoresALoopInTwoIterations) {
    constexpr std::size_t kWidth = 6;
    for (const std::uint32_t period : {1U, 2U, 7U, 24U, 134U}) {
        std::mt19937 random(period);
        const auto words = loopRows(random, kPageRows, kWidth, period, 0);
        EXPECT_LE(PageEncoder().encode(words.data(), kPageRows, kWidth).size(), 6 + kWidth * 2 * period * 5)
            << period;
    }
}

TEST(PackedArray, BehavesLikeAVector) {
    for (std::uint32_t seed = 0; seed < 10; ++seed) {
        std::mt19937_64 random(seed);
        PackedArray<std::uint64_t> array(seed % 3);
        std::vector<std::uint64_t> expected;
        for (int step = 0; step < 300; ++step) {
            const std::uint64_t value = random();
            array.push_back(value);
            expected.push_back(value);
            const std::size_t at = random() % expected.size();
            ASSERT_EQ(std::as_const(array)[at], expected[at]) << seed;
            switch (random() % 5) {
            case 0:
                expected.resize(expected.size() + random() % (2 * kPageRows), value);
                array.growTo(expected.size(), value);
                break;
            case 1:
                expected.resize(expected.size() - std::min(at, random() % kPageRows));
                array.truncate(expected.size());
                break;
            case 2:
                array.packAll();
                break;
            default:
                array[at] = expected[at] = value;
                array.compact();
            }
        }
        EXPECT_TRUE(std::ranges::equal(array, expected)) << seed;
    }
}

TEST(PackedArray, AShortPageCanBePackedAfterEachRow) {
    PackedArray<std::uint64_t> array;
    std::vector<std::uint64_t> expected;
    for (std::uint64_t i = 0; i < 100; ++i) {
        array.push_back(i);
        expected.push_back(i);
        array.packAll();
        array[i / 2] = expected[i / 2] = i * i;
        array.packAll();
        ASSERT_TRUE(std::ranges::equal(array, expected)) << i;
    }
}

TEST(PackedArray, ThreadsReadMoreThanTheirCachesHold) {
    using Row = std::array<std::uint64_t, 8>;
    constexpr std::uint64_t kRows = 400 * kPageRows;
    PackedArray<Row> array;
    for (std::uint64_t i = 0; i < kRows; ++i) {
        array.growTo(i + 1, {i, 3 * i});
    }
    EXPECT_LT(array.bytes(), kRows);
    const auto countWrong = [&rows = std::as_const(array)](std::uint64_t stride) {
        int wrong = 0;
        for (std::uint64_t i = 0; i < 3 * kRows; i += stride) {
            wrong += rows[i % kRows] == Row{i % kRows, 3 * (i % kRows)} ? 0 : 1;
        }
        return wrong;
    };
    auto other = std::async(std::launch::async, countWrong, 331);
    EXPECT_EQ(countWrong(503), 0);
    EXPECT_EQ(other.get(), 0);
}

TEST(IdList, StaysSortedWhenItIsCompressed) {
    for (const std::uint32_t seed : {1U, 2U}) {
        std::mt19937 random(seed);
        IdList list;
        std::vector<std::uint32_t> expected;
        for (std::uint32_t i = 1; i < 6 * kPageRows; ++i) {
            list.append(10 * i);
            expected.push_back(10 * i);
            if (random() % 32 != 0) {
                continue;
            }
            const std::uint32_t id = randomWord(random) % (10 * i);
            const auto place = std::ranges::lower_bound(expected, id);
            const auto at = static_cast<std::size_t>(place - expected.begin());
            ASSERT_EQ(list.lowerBound(id), at);
            if (id % 2 == 0) {
                list.insert(at, id);
                expected.insert(place, id);
            } else {
                list.erase(at);
                expected.erase(place);
            }
        }
        EXPECT_TRUE(std::ranges::equal(list, expected));
    }
}

} // namespace
} // namespace stopline::replay::test
