#include "replay/analyses/explain/answer/growth_plot.h"
#include "replay/analyses/explain/results/onset.h"

#include <cmath>
#include <functional>
#include <gtest/gtest.h>
#include <random>

namespace stopline::explain {

namespace {

/// Of one cell. The sample of step n has the position n - 1.
std::optional<Onset> onsetOf(int steps, const std::function<double(int)>& valueAt) {
    growth::Series series{.typical = 1};
    double before = valueAt(0);
    double lastChange = 0;
    for (int step = 1; step <= steps; ++step) {
        const double value = valueAt(step);
        const double change = value - before;
        series.samples.push_back({std::uint64_t(step), std::abs(value), std::abs(change), before, value, 0,
                                  change * lastChange < 0});
        before = value;
        lastChange = change;
    }
    return findOnset(series);
}

} // namespace

TEST(Onset, OfALateOscillation) {
    const Onset found =
        onsetOf(700, [](int n) { return 20 + 1e-3 * n + (n < 500 ? 0 : std::pow(-1.04, n - 500)); }).value();
    EXPECT_EQ(std::tuple(found.kind, found.isAbrupt, found.start),
              std::tuple(Onset::Kind::Oscillation, true, 499U));
    EXPECT_NEAR(std::exp(found.rate), 1.04, 0.01);
}

TEST(Onset, OfAWildValue) {
    const Onset found = onsetOf(150, [](int n) { return n < 121 ? 33 + 0.01 * n : -9999.0 + n; }).value();
    EXPECT_EQ(std::pair(found.kind, found.start), std::pair(Onset::Kind::WildValue, std::size_t{120}));
    EXPECT_EQ(onsetOf(20, [](int n) { return 1e36 / (n + 1); }).value().kind, Onset::Kind::WildValue);
}

TEST(Onset, OfARaggedRunaway) {
    const Onset found = onsetOf(60, [](int n) { return n < 2 ? 1.0 + n : 1e9 + n; }).value();
    EXPECT_EQ(std::pair(found.kind, found.start), std::pair(Onset::Kind::WildValue, std::size_t{1}));
}

TEST(Onset, LiesBeforeANonlinearEnd) {
    const Onset found =
        onsetOf(105, [](int n) { return std::pow(1.1, n < 100 ? n : 100 << (n - 100)); }).value();
    EXPECT_EQ(std::tuple(found.kind, found.isAbrupt, found.start),
              std::tuple(Onset::Kind::Growth, false, 0U));
}

TEST(Onset, EmergesFromRounding) {
    const Onset found = onsetOf(300, [](int n) { return 1 + 1e-3 * n + 1e-16 * std::pow(-1.2, n); }).value();
    EXPECT_FALSE(found.isAbrupt);
    EXPECT_NEAR(double(found.start), 150, 12); // both changes are equal in step 161
}

TEST(Onset, IsMissingInHealthyRuns) {
    EXPECT_FALSE(onsetOf(900, [](int n) { return std::pow(n, 3); }));
    EXPECT_FALSE(onsetOf(900, [](int n) { return std::exp(-0.01 * n); }));
    EXPECT_FALSE(onsetOf(900, [](int n) { return 1 + 1e-3 * n + (n == 40 ? 1e9 : 0); }));
    EXPECT_FALSE(onsetOf(900, [](int n) { return 20 + 1e-6 * n + (n < 500 ? 0 : 0.1 * (n - 499)); }));
    for (unsigned seed = 1; seed <= 200; ++seed) {
        std::mt19937 random(seed);
        EXPECT_FALSE(onsetOf(300, [&random](int) { return 1 + double(random()); })) << seed;
        EXPECT_FALSE(onsetOf(300, [seed](int n) { return std::sin(0.003 * seed * n); })) << seed;
    }
}

TEST(Onset, IsMissingWhereAFrontArrives) {
    growth::Series series{.typical = 1};
    for (const double change : {1e-11, 1e-7, 1e-4, 1e-2, 0.2, 1.2}) {
        series.samples.push_back({10 + series.samples.size(), 1 + change, change, 1, 1 + change});
    }
    EXPECT_FALSE(findOnset(series));
}

TEST(GrowthPlot, ShowsTheStartOfARunaway) {
    const GrowthPlot plot{QStringLiteral("u"),
                          QStringLiteral("step"),
                          {{1, 1, 1}, {2, 4, 1}, {3, 10, 1}, {4, 1e9, 1}, {5, 1e80, 1}},
                          2};
    EXPECT_EQ(plot.text().section(u' ', 0, 2).toStdString(), "1 ▁|▂▃██ 1e+80");
}

TEST(GrowthPlot, MarksTheStartAndEscapesNames) {
    const GrowthPlot plot{
        QStringLiteral("a<b>"), QStringLiteral("step"), {{1, 1, 1}, {2, 1, 1}, {3, 1e3, 1}, {4, 1e7, 1}}, 3};
    EXPECT_EQ(plot.text().toStdString(),
              "1 ▁▁|▄█ 1e+07 (largest magnitude in a<b>, steps 1 to 4, logarithmic; | is step 3)");
    EXPECT_FALSE(plot.svg().contains(u"<b>"));
}

} // namespace stopline::explain
