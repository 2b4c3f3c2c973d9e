#include "replay/analyses/explain/results/good_output.h"

#include <gtest/gtest.h>

#include <random>

namespace stopline::explain {
namespace {

OutputComparison comparedInOrder(const GoodOutput& good, const QByteArray& bad) {
    return good.compare(bad, {OutputRules::Pairing::InOrder, std::not_equal_to<>()});
}

TEST(GoodOutput, AnOverflowingTimerHidesNoResult) {
    GoodOutput good("energy 1.5 after 0.25\n");
    good.addVariant("energy 1.5 after ****\n", true);
    const OutputComparison found = comparedInOrder(good, "energy 1.75 after 0.5\n");
    ASSERT_EQ(found.differences.size(), 1);
    EXPECT_EQ(found.differences.first().number.toStdString(), "1.75");
    EXPECT_EQ(found.varying, 1);
}

TEST(GoodOutput, AReplayThatEndsEarlyHidesNoResult) {
    GoodOutput good("start\nenergy 1.5\n");
    good.addVariant("start\nout of time after 60\n", false);
    EXPECT_EQ(comparedInOrder(good, "start\nenergy 2.5\n").unexplained, 1);
}

TEST(GoodOutput, LinesMayMoveButNotVanish) {
    const GoodOutput good("a 1\nb 2\nc 3\n");
    EXPECT_EQ(comparedInOrder(good, "c 3\na 1\nb 2\n").unexplained, 0);
    EXPECT_EQ(comparedInOrder(good, "a 1\nc 3\n").differences.value(0).goodLine.toStdString(), "b 2");
}

TEST(GoodOutput, RandomTextEqualsItself) {
    const QByteArray letters("019.-eab \n\n\n\r\xff");
    std::mt19937 random(unsigned(letters.size()));
    const auto draw = [&] {
        QByteArray text;
        while (random() % 40 != 0) {
            text += letters[qsizetype(random()) % letters.size()];
        }
        return text;
    };
    for (int round = 0; round < 1000; ++round) {
        const QByteArray text = draw();
        const QByteArray other = draw();
        GoodOutput good(text);
        ASSERT_EQ(comparedInOrder(good, text + '\r').unexplained, 0) << text.constData();
        good.addVariant(other, true);
        const OutputComparison found = comparedInOrder(good, other);
        ASSERT_LE(found.differences.size(), found.unexplained);
    }
}

} // namespace
} // namespace stopline::explain
