#include "replay/explanation/lost_values.h"
#include "replay/explanation/printed_numbers.h"

#include <cmath>
#include <gtest/gtest.h>
#include <random>

namespace stopline::explain {

using namespace Qt::StringLiterals;

TEST(PrintedNumbers, AreFoundInTheSpellingsOfCAndFortran) {
    QStringList texts;
    for (const PrintedNumber& one : numbersIn(u"u2=-nan L-inf 1.5D-03, info 7s +Infinity nano (.5)"_s)) {
        texts << one.text;
    }
    EXPECT_EQ(texts.join(u' ').toStdString(), "-nan 1.5e-03 7 +infinity .5");
    EXPECT_EQ(numberAt(u"step 3: energy = 4.25"_s, u"3: energy"_s).value().text.toStdString(), "4.25");
    EXPECT_EQ(numberAt(u"step 3: energy = 4.25"_s, u"step 3"_s).value().text.toStdString(), "3");
}

TEST(PrintedNumbers, DoNotOverlapInRandomText) {
    const QString letters = u"019.+-edDnaif ="_s;
    std::mt19937 random(unsigned(letters.size()));
    for (int round = 0; round < 3000; ++round) {
        QString line;
        while (random() % 30 != 0) {
            line += letters[qsizetype(random()) % letters.size()];
        }
        qsizetype end = 0;
        for (const PrintedNumber& one : numbersIn(line)) {
            ASSERT_LE(std::exchange(end, one.end), one.begin) << qPrintable(line);
        }
    }
}

TEST(LostValues, AreFoundByTheirNeighbours) {
    const auto memoryOf = [](const std::vector<double>& values) {
        return RankMemory{
            {0x1000, {reinterpret_cast<const char*>(values.data()), values.size() * sizeof(double)}}};
    };
    const RankMemory good = memoryOf({1, 2, 3, 4, 5, 6, 7, 8, 9, 10});
    const RankMemory left = memoryOf({1, 2, 3, 4, 5, 0});
    const LostValues lost = findLostValues(good, {left, memoryOf({5, 6.1, 7, 8, 9, 10})}, {}, 1e-9);
    EXPECT_EQ(lost.addresses, std::set<seek::Address>{0x1028});
    EXPECT_EQ(lost.pair.value().rank, 1U);
    EXPECT_EQ(lost.pair.value().other.address, 0x1008U);
    EXPECT_TRUE(findLostValues(good, {left, memoryOf({4.5, 6, 7, 8, 9, 10})}, {}, 1e-9).addresses.empty());

    const RankMemory withGhost = memoryOf({1, 2, 3, 4, 5, 5.5});
    EXPECT_TRUE(findLostValues(withGhost, {good}, {0x1028}, 1e-9).pair);
    EXPECT_FALSE(findLostValues(withGhost, {good}, {0x1028}, 1e-9, {memoryOf({6, 7, 8, 9, 10})}).pair);
}

TEST(LostValues, PreferTheCellThatWasEqualEarlier) {
    const auto memoryOf = [](const std::vector<double>& values) {
        return RankMemory{
            {0x1000, {reinterpret_cast<const char*>(values.data()), values.size() * sizeof(double)}}};
    };
    // The other run has the same neighbours twice. The wrong place has the closer value.
    const RankMemory own = memoryOf({1, 2, 3, 4, 5, 6, 7, 8, 9});
    const std::vector others{memoryOf({1, 2, 3, 4, 5.1, 6, 7, 8, 9}),
                             memoryOf({1, 2, 3, 4, 5.5, 6, 7, 8, 9})};
    EXPECT_EQ(findLostValues(own, others, {}, 1e-9).pair.value().rank, 0U);

    const RankMemory before = memoryOf({11, 12, 13, 14, 15, 16, 17, 18, 19});
    const EarlierMemory earlier{before, {memoryOf({21, 22, 23, 24, 25, 26, 27, 28, 29}), before}};
    const LostValues lost = findLostValues(own, others, {}, 1e-9, {}, earlier);
    EXPECT_EQ(lost.pair.value().rank, 1U);
    EXPECT_EQ(lost.pair.value().other.address, 0x1020U);
    EXPECT_EQ(lost.pair.value().history, History::Agrees);
    EXPECT_EQ(
        findLostValues(own, {others[0]}, {}, 1e-9, {}, {before, {earlier.others[0]}}).pair.value().history,
        History::Differs);
}

TEST(LostValues, HaveLookalikesInAConstantRegion) {
    const auto memoryOf = [](const std::vector<double>& values) {
        return RankMemory{
            {0x1000, {reinterpret_cast<const char*>(values.data()), values.size() * sizeof(double)}}};
    };
    std::vector<double> values(100, 1);
    const RankMemory constant = memoryOf(values);
    values[50] = 2;
    const LostValues lost =
        findLostValues(memoryOf(values), {constant}, {}, 1e-9, {}, {constant, {constant}});
    EXPECT_FALSE(lost.pair);
    ASSERT_EQ(lost.lookalikes.size(), 8U);
    EXPECT_EQ(lost.lookalikes.front().own.address, 0x1000U + 50 * 8);
}

TEST(LostValues, AreFoundInWholeRows) {
    constexpr std::size_t kRow = 40;
    const auto memoryOf = [](seek::Address address, std::span<const double> values) {
        return RankMemory{{address, {reinterpret_cast<const char*>(values.data()), values.size_bytes()}}};
    };
    // Only the middle of each row differs from the background.
    std::vector<double> good(6 * kRow, 1);
    for (std::size_t i = 0; i < good.size(); ++i) {
        good[i] += i % kRow >= 15 && i % kRow < 25 ? std::sqrt(double(i)) / 100 : 0;
    }
    std::vector<double> bad = good;
    for (std::size_t i = 2 * kRow + 15; i < 2 * kRow + 25; ++i) {
        bad[i] += 1e-5;
    }
    const std::span<const double> rows(bad);
    const LostValues lost = findLostValues(
        memoryOf(0x1000, good),
        {memoryOf(0x8000, rows.first(3 * kRow)), memoryOf(0x8000, rows.last(3 * kRow))}, {}, 1e-9);
    EXPECT_EQ(lost.addresses.size(), 10U);
    EXPECT_EQ(lost.pair.value().rank, 0U);
    EXPECT_EQ(lost.pair.value().other.address - 0x8000, lost.pair.value().own.address - 0x1000);
}

} // namespace stopline::explain
