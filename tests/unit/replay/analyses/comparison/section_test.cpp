#include "replay/analyses/comparison/restart/restart.h"
#include "replay/analyses/comparison/sections/section_match.h"
#include "replay/protocol/wire.h"
#include "replay/seeker/mechanisms/expression/section_syntax.h"
#include "replay/seeker/mechanisms/expression/syntax.h"

#include <gtest/gtest.h>

#include <cmath>
#include <random>

namespace stopline::compare {
namespace {

using namespace Qt::StringLiterals;
using expression::parseSection;
using expression::SectionLoop;
using Values = std::vector<double>;

seek::SectionDigest digestOf(const Values& values, Tolerance tolerance) {
    std::vector<std::uint64_t> words;
    std::ranges::transform(values, std::back_inserter(words),
                           [](double x) { return std::bit_cast<std::uint64_t>(x); });
    seek::SectionDigest digest;
    digest.add(words, true,
               {{},
                std::bit_cast<std::uint64_t>(tolerance.relative),
                std::bit_cast<std::uint64_t>(tolerance.absolute)});
    return digest;
}

/// One row for each rank.
SectionPool poolOf(const std::vector<Values>& ranks) {
    SectionPool pool;
    for (int rank = 0; const Values& row : ranks) {
        seek::SectionValues values;
        values.element = "u[#]";
        values.counters = {"#"};
        values.rows = {{{0}, 1, row.size(), {0x1000}, sizeof(double)}};
        values.words.assign(reinterpret_cast<const char*>(row.data()), row.size() * sizeof(double));
        seek::Visit visit;
        visit.value.text = wire::encode(values);
        pool.add(RankId(rank++), visit);
    }
    return pool;
}

std::optional<SectionMismatch> mismatchOf(const std::vector<Values>& good, const std::vector<Values>& bad,
                                          Tolerance tolerance = {}) {
    return matchSections(poolOf(good), poolOf(bad), tolerance, [] {});
}

TEST(SectionDigest, AddsUpInAnyOrder) {
    seek::SectionDigest parts = digestOf({3, -0.0}, {});
    parts.add(digestOf({-NAN, 1}, {}));
    EXPECT_TRUE(parts.agreesWith(digestOf({0, 1, 3, NAN}, {})));
    EXPECT_FALSE(parts.agreesWith(digestOf({0, 2, 2, NAN}, {})));
}

TEST(SectionDigest, PassesRoundingButNoValueBeyondTheTolerance) {
    std::mt19937_64 random(1); // NOLINT(bugprone-random-generator-seed): a failure must repeat
    std::uniform_real_distribution<double> uniform(-1, 1);
    for (const Tolerance tolerance : {Tolerance{1e-9, 0}, {0, 1e-6}, {1e-9, 1e-9}, {0.5, 0}}) {
        Values good(20'000);
        std::ranges::generate(good, [&] { return uniform(random) * std::pow(10, 3 * uniform(random)); });
        Values rounded = good;
        for (double& value : rounded) {
            value *= 1 + 1e-14 * uniform(random);
        }
        EXPECT_TRUE(digestOf(good, tolerance).agreesWith(digestOf(rounded, tolerance)));
        for (const double value : good) {
            const double limit = tolerance.absolute + tolerance.relative * std::abs(value);
            const double wrong = value + std::copysign(1.01 * limit, uniform(random));
            ASSERT_FALSE(digestOf({value}, tolerance).agreesWith(digestOf({wrong}, tolerance))) << value;
        }
    }
}

TEST(SectionMatch, IgnoresTheLayout) {
    EXPECT_FALSE(mismatchOf({{1, -2, NAN, 4}}, {{4, NAN}, {1}, {-2}}));
    EXPECT_FALSE(mismatchOf({{1, 1.1, 1.2}}, {{1.29, 1.19}, {1.09}}, {0, 0.1}));
    EXPECT_EQ(mismatchOf({{INFINITY, 2}}, {{1e308, 2}}, {0.5, 0})->bad.count, 1U);
}

TEST(SectionMatch, FindsThePartnerByItsNeighbours) {
    const auto mismatch = mismatchOf({{1, 2, 3, 4, 5, 6}}, {{4, 5, 2.5}, {1, 2, 5.5}});
    ASSERT_TRUE(mismatch);
    ASSERT_EQ(mismatch->bad.listed.size(), 2U);
    const UnmatchedValues::Listed& first = mismatch->bad.listed[1];
    EXPECT_EQ(first.element.scalar.text(), u"5.5"_s);
    EXPECT_EQ(first.element.scalar.cell.address, 0x1010U);
    EXPECT_EQ(first.partner->scalar.text(), u"3"_s);
    EXPECT_EQ(mismatch->bad.listed[0].partner->scalar.text(), u"6"_s);
}

/// A plate of 7 by 9 values, cut into `down` by `across` boxes.
SectionPool plateOf(int down, int across, bool acrossFirst, const std::function<double(int, int)>& valueAt) {
    SectionPool pool;
    for (int rank = 0; rank < down * across; ++rank) {
        const int y = acrossFirst ? rank / across : rank % down;
        const int x = acrossFirst ? rank % across : rank / down;
        seek::SectionValues values;
        values.element = "u[J][I]";
        values.counters = {"J", "I"};
        for (int j = 7 * y / down; j < 7 * (y + 1) / down; ++j) {
            Values row;
            for (int i = 9 * x / across; i < 9 * (x + 1) / across; ++i) {
                row.push_back(valueAt(j, i));
            }
            values.rows.push_back({{j, 9 * x / across}, 1, row.size(), {0x1000}, sizeof(double)});
            values.words.append(reinterpret_cast<const char*>(row.data()), row.size() * sizeof(double));
        }
        seek::Visit visit;
        visit.value.text = wire::encode(values);
        pool.add(RankId(rank), visit);
    }
    return pool;
}

TEST(SectionMatch, PlacesRepeatedValuesOnGrids) {
    const auto front = [](int j, int i) {
        if (j > 3 || i >= 6) {
            return 1.0;
        }
        return j == 3 ? 1.5 : 2.0;
    };
    const auto early = [&front](int j, int i) { return j == 4 && i == 5 ? 1.5 : front(j, i); };
    for (const auto& [down, across] : {std::pair(1, 4), {2, 2}, {3, 2}, {2, 3}, {5, 1}}) {
        for (const bool acrossFirst : {false, true}) {
            const auto mismatch = matchSections(plateOf(2, 1, true, front),
                                                plateOf(down, across, acrossFirst, early), {}, [] {});
            ASSERT_EQ(mismatch.value().bad.listed.size(), 1U) << down << across << acrossFirst;
            const UnmatchedValues::Listed& wrong = mismatch.value().bad.listed[0];
            EXPECT_EQ(wrong.element.scalar.expression, u"u[4][5]"_s);
            EXPECT_EQ(wrong.partner.value().scalar.expression, u"u[4][5]"_s);
        }
    }
}

TEST(SectionMatch, PlacesScaledValuesOnGrids) {
    const auto wave = [](int j, int i) { return 5 + 0.37 * j * j - 0.11 * i; };
    const auto scaled = [&wave](int j, int i) { return 3 * wave(j, i); };
    const auto mismatch = matchSections(plateOf(1, 1, true, wave), plateOf(3, 1, true, scaled), {}, [] {});
    const UnmatchedValues::Listed& wrong = mismatch.value().bad.listed.at(0);
    EXPECT_EQ(wrong.element.scalar.expression, u"u[6][0]"_s);
    EXPECT_EQ(wrong.partner.value().scalar.expression, u"u[6][0]"_s);
}

TEST(SectionMatch, TellsAWrongZeroFromRightOnes) {
    const auto mismatch = mismatchOf({{0, 0, 0, 7, 8, 9, 0, 0}}, {{0, 0, 0, 7, 0}, {9, 0, 0}});
    ASSERT_TRUE(mismatch);
    ASSERT_EQ(mismatch->bad.listed.size(), 1U);
    const UnmatchedValues::Listed& zero = mismatch->bad.listed[0];
    EXPECT_EQ(zero.element.rank, RankId(0));
    EXPECT_EQ(zero.element.scalar.expression, u"u[4]"_s);
    EXPECT_EQ(std::pair(zero.occurs, zero.occursThere), std::pair(6UL, 5UL));
    EXPECT_TRUE(mismatch->bad.regions.empty());
}

TEST(SectionSyntax, TurnsRangesIntoLoops) {
    const auto c = parseSection("s->a[k][1:n + 1:2][:].x for k = 0:std::abs(m)", false);
    EXPECT_EQ(c.element, "s->a[k][range_1_][range_2_].x");
    EXPECT_EQ(c.loops, (std::vector<SectionLoop>{{"k", "0", "std::abs(m)", "1"},
                                                 {"range_1_", "1", "n + 1", "2"},
                                                 {"range_2_", "0", "s->a[k][range_1_].size()", "1"}}));
    const auto fortran = parseSection("T(2)%U(:n(1,2), 3, 2:)", true);
    EXPECT_EQ(fortran.element, "t(2)%u(range_0_,3,range_1_)");
    EXPECT_EQ(fortran.loops, (std::vector<SectionLoop>{{"range_1_", "2", "ubound(t(2)%u,3)", "1"},
                                                       {"range_0_", "lbound(t(2)%u,1)", "n(1,2)", "1"}}));
}

TEST(SectionSyntax, SurvivesRandomText) {
    const std::vector<std::string> tokens{"a", "1", ":",     "::", "(",     ")", "[",
                                          "]", ",", " for ", "=",  "std::", " ", "*"};
    std::mt19937 random(1); // NOLINT(bugprone-random-generator-seed): a failure must repeat
    int withLoops = 0;
    int rules = 0;
    for (int round = 0; round < 50'000; ++round) {
        std::string text;
        for (std::size_t count = random() % 10; count > 0; --count) {
            text += tokens[random() % tokens.size()];
        }
        rules += round % 10 == 0 && RestartRule::parse(QString::fromStdString(text)) ? 1 : 0;
        try {
            withLoops += parseSection(text, round % 2 == 0).loops.empty() ? 0 : 1;
        } catch (const expression::Unsupported&) {
            continue;
        }
    }
    EXPECT_GT(withLoops, 20);
    EXPECT_GT(rules, 0);
}

TEST(RestartRule, ReadsSitesAndIterations) {
    const auto parts = [](const QString& text) {
        const RestartRule rule = RestartRule::parse(text).value();
        return std::tuple(rule.site, rule.iteration, rule.goodIteration);
    };
    EXPECT_EQ(parts(u"src/a.c:12=51"_s), std::tuple(u"src/a.c:12"_s, 1U, 51U));
    EXPECT_EQ(parts(u"a.c:12:3=51"_s), std::tuple(u"a.c:12"_s, 3U, 51U));
    for (const char* text : {"a.c:12", "a.c:12=0", "=3", "a.c:12:0=3", "a.c:1=99999999999999999999"}) {
        EXPECT_FALSE(RestartRule::parse(QString::fromLatin1(text))) << text;
    }
}

} // namespace
} // namespace stopline::compare
