#include "replay/seeker/questions/numbers/counterpart_search.h"
#include "replay/seeker/questions/numbers/root_search.h"

#include <gtest/gtest.h>
#include <random>

namespace stopline::numbers {

namespace {

/// A rod that is relaxed and then summed in parts. One read can get the value of the step before.
class SimulatedRod {
  public:
    static constexpr std::size_t kCells = 60;
    static constexpr std::size_t kSteps = 5;
    using Place = std::pair<std::size_t, std::size_t>; ///< step and cell

    SimulatedRod(std::vector<double> cells, bool isSingle, std::size_t parts, std::optional<Place> stale)
        : m_isSingle(isSingle) {
        using enum Operation::Kind;
        std::vector<double> older = cells;
        for (std::size_t step = 0; step < kSteps; ++step) {
            std::vector<double> next = cells;
            for (std::size_t i = 1; i + 1 < kCells; ++i) {
                const double around =
                    apply(0, Add, (stale == Place(step, i) ? older : cells)[i - 1], cells[i + 1]);
                next[i] = apply(2, Multiply, apply(1, Add, around, cells[i]), 0.3125);
            }
            older = std::exchange(cells, next);
        }
        for (std::size_t part = 0; part < parts; ++part) {
            double sum = 0;
            for (std::size_t i = part * kCells / parts; i < (part + 1) * kCells / parts; ++i) {
                sum = apply(4, Add, sum, apply(3, Multiply, cells[i], cells[i]));
            }
            total = apply(5, Add, total, sum);
        }
    }

    void feed(auto& search) const {
        for (const auto& [operation, source] : m_log) {
            search.add(operation, source);
        }
    }

    [[nodiscard]] NumberSet numbers() const {
        NumberSet all(false);
        for (const auto& [operation, source] : m_log) {
            all.add(operation);
        }
        return {all.bytes(), false};
    }

    double total = 0;

  private:
    double apply(std::uint32_t site, Operation::Kind kind, double first, double second) {
        const double exact = kind == Operation::Kind::Add ? first + second : first * second;
        const Operation one{kind, m_isSingle, first, second, m_isSingle ? double(float(exact)) : exact};
        m_log.emplace_back(one, Source{.site = site, .line = 1, .visit = ++m_visits[site]});
        return one.result;
    }

    bool m_isSingle;
    std::array<std::uint64_t, 6> m_visits{};
    std::vector<std::pair<Operation, Source>> m_log;
};

} // namespace

TEST(Numbers, LeadFromASumToThePlantedReadAndItsCounterpart) {
    for (unsigned seed = 0; seed < 16; ++seed) {
        SCOPED_TRACE(seed);
        std::mt19937 random(seed);
        const bool isSingle = seed % 2 == 1;
        const int exponent = int(random() % 80) - 40;
        std::vector<double> cells(SimulatedRod::kCells);
        for (double& cell : cells) {
            cell = std::ldexp(double(1'000'000 + random() % 1'000'000), exponent - 20);
        }
        const SimulatedRod::Place stale{1 + random() % 4, 2 + random() % 56};
        const std::uint64_t visit = stale.first * (SimulatedRod::kCells - 2) + stale.second;
        const SimulatedRod good(cells, isSingle, 1, {});
        const SimulatedRod bad(cells, isSingle, 3, stale);
        const NumberSet known = good.numbers();

        RootSearch roots(known, bad.total);
        bad.feed(roots);
        const RootSearch::Found root = roots.best().value();
        EXPECT_TRUE(root.reachesWanted);
        EXPECT_EQ(std::pair(root.source.site, root.source.visit), std::pair(0U, visit));

        PatternSearch around(root.operation);
        bad.feed(around);
        CounterpartSearch counterparts(around.finish(), false);
        good.feed(counterparts);
        const CounterpartSearch::Found twin = counterparts.finish().at(0);
        EXPECT_EQ(std::pair(twin.item.source.site, twin.item.source.visit), std::pair(0U, visit));

        RootSearch harmless(known, 0);
        SimulatedRod(cells, isSingle, 3, {}).feed(harmless);
        EXPECT_EQ(harmless.best().value().kind, Root::Kind::Sum);
    }
}

TEST(Numbers, OfSeveralRanksAreKnownWithinTheTolerance) {
    std::mt19937 random(1); // NOLINT(bugprone-random-generator-seed): repeatable
    std::vector<double> values;
    std::string united;
    for (const int count : {3000, 20000}) {
        NumberSet own(false);
        for (int i = 0; i < count; ++i) {
            values.push_back(std::exp(std::uniform_real_distribution(-600.0, 600.0)(random)));
            own.add({Operation::Kind::Unary, false, 0, 0, values.back()});
        }
        unite(united, own.bytes());
    }
    const NumberSet all(united, false);
    for (const double value : values) {
        ASSERT_TRUE(all.has(value * (1 + 2e-13), false) && all.has(-value * (1 - 2e-13), false));
        ASSERT_FALSE(all.has(value * (1 + 1e-11), false));
    }
    EXPECT_THROW(NumberSet("no power of two", false), std::invalid_argument);
}

} // namespace stopline::numbers
