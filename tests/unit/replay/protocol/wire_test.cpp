#include "replay/protocol/positional.h"
#include "replay/protocol/wire.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

namespace stopline::wire {
namespace {

using namespace std::string_literals;

struct FirstPoint {
    int x = 0;
    auto fields() { return std::tie(x); }
};

struct FirstDrawing {
    std::string name = {};
    std::vector<FirstPoint> points = {};
    auto fields() { return std::tie(name, points); }
};

// These are later versions of the two records above.
struct Point {
    int x = 0;
    double weight = 1.5;
    auto fields() { return std::tie(x, weight); }
};

struct Drawing {
    std::string name = {};
    std::vector<Point> points = {};
    std::optional<std::int64_t> depth = {};
    std::vector<std::uint64_t> numbers = {7};
    std::vector<std::string> labels = {"none"};
    Point origin = {};
    auto fields() { return std::tie(name, points, depth, numbers, labels, origin); }
};

Drawing randomDrawing(std::mt19937_64& random) {
    const auto number = [&random] {
        const std::uint64_t bits = random();
        return bits >> random() % 64;
    };
    Drawing drawing{.name = std::string(random() % 200, char(random())), .numbers = {}, .labels = {}};
    for (std::uint64_t left = random() % 5; left > 0; --left) {
        drawing.points.push_back({.x = int(number()), .weight = std::bit_cast<double>(random())});
        drawing.numbers.push_back(number());
        drawing.labels.emplace_back(random() % 3, '\0');
    }
    if (random() % 2 == 0) {
        drawing.depth = std::int64_t(number());
    }
    return drawing;
}

TEST(Wire, HasTheDocumentedBytes) {
    EXPECT_EQ(encode(FirstDrawing{.name = "ab", .points = {{.x = -1}}}), "\5\2ab\13\6\4\1\0\0"s);
    EXPECT_EQ(encode(300U), "\xac\2");
    EXPECT_EQ(encode(std::vector<std::uint16_t>{1, 2}), "\4\1\0\2\0"s);
}

TEST(Wire, KeepsExtremeNumbers) {
    for (const std::int64_t number : {INT64_MIN, std::int64_t{-1}, std::int64_t{0}, INT64_MAX}) {
        EXPECT_EQ(decode<std::int64_t>(encode(number)), number);
    }
    EXPECT_EQ(decode<std::uint64_t>(encode(UINT64_MAX)), UINT64_MAX);
}

TEST(Wire, MissingFieldsKeepTheirDefaults) {
    const Drawing read = decode<Drawing>(encode(FirstDrawing{.name = "a", .points = {{.x = 3}}})).value();
    EXPECT_EQ(read.points.at(0).x, 3);
    EXPECT_EQ(read.points.at(0).weight, 1.5);
    EXPECT_FALSE(read.depth);
    EXPECT_EQ(read.numbers, Drawing().numbers);
    EXPECT_EQ(read.labels, Drawing().labels);
}

TEST(Wire, EmptyValuesReplaceTheDefaults) {
    const Drawing read = decode<Drawing>(encode(Drawing{.depth = 0, .numbers = {}, .labels = {}})).value();
    EXPECT_EQ(read.depth, 0);
    EXPECT_TRUE(read.numbers.empty() && read.labels.empty());
}

TEST(Wire, RefusesValuesThatDoNotFit) {
    EXPECT_FALSE(decode<int>(encode(INT64_MAX)));
    EXPECT_FALSE(decode<bool>(encode(2U)));
    EXPECT_FALSE(decode<std::uint64_t>(std::string(9, '\xff') + '\2'));
    EXPECT_FALSE(decode<std::vector<std::uint64_t>>(encode("abc"s)));
    EXPECT_FALSE(decode<FirstPoint>(encode(FirstDrawing())));
    EXPECT_FALSE(decode<FirstPoint>("\4\2\4\2\0"s)); // The tag is repeated.
    EXPECT_FALSE(decode<FirstPoint>(encode(FirstPoint()) + '\0'));
}

TEST(Wire, RefusesFalseCountsAndEndlessNesting) {
    EXPECT_FALSE(decode<std::string>(encode(UINT64_MAX)));
    EXPECT_FALSE(decode<std::vector<Point>>(encode(UINT64_MAX - 1)));
    EXPECT_FALSE(decode<FirstPoint>("\13" + encode(UINT64_MAX - 3)));
    const std::size_t depth = 1'000'000;
    EXPECT_FALSE(decode<FirstPoint>(std::string(depth, '\12') + std::string(depth + 1, '\0')));
    EXPECT_FALSE(decode<FirstPoint>("\13" + std::string(depth, '\7')));
}

TEST(Wire, RandomRecordsArriveAtNewAndOldReaders) {
    for (unsigned seed = 1; seed <= 2000; ++seed) {
        SCOPED_TRACE(seed);
        std::mt19937_64 random(seed);
        const Drawing drawing = randomDrawing(random);
        std::string bytes = encode(drawing);
        const Drawing read = decode<Drawing>(bytes).value();
        EXPECT_EQ(encode(read), bytes);
        EXPECT_EQ(read.depth, drawing.depth);
        EXPECT_EQ(read.numbers, drawing.numbers);

        const FirstDrawing old = decode<FirstDrawing>(bytes).value();
        EXPECT_EQ(old.name, drawing.name);
        EXPECT_TRUE(std::ranges::equal(old.points, drawing.points, {}, &FirstPoint::x, &Point::x));

        EXPECT_FALSE(decode<Drawing>(bytes.substr(0, random() % bytes.size())));
        const std::size_t damaged = random() % bytes.size();
        bytes[damaged] = char(random());
        if (const auto accepted = decode<Drawing>(bytes)) {
            EXPECT_TRUE(decode<Drawing>(encode(*accepted)));
        }
    }
}

TEST(Positional, KeepsTheBytesOfReleasedFiles) {
    const std::string one = "\1\0\0\0\0\0\0\0"s;
    EXPECT_EQ(positional::encode(FirstDrawing{.name = "a", .points = {{.x = -1}}}),
              one + "a" + one + std::string(8, '\xff'));
}

} // namespace
} // namespace stopline::wire
