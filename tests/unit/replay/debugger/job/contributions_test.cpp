#include "replay/debugger/job/recorder/contribution_outliers.h"
#include "replay/model/recording/stored_contributions.h"
#include "tracelib/format/logs/check_log.h"
#include "tracelib/format/logs/values.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <cstring>
#include <random>

namespace stopline::replay {
namespace {

using Outliers = std::vector<ContributionOutlier>;
using enum ContributionOutlier::Reason;

trace::Contribution doubleContribution(std::string_view operation, double value) {
    const auto names = trace::operationNames();
    trace::Contribution one{.operation = std::uint8_t(std::ranges::find(names, operation) - names.begin()),
                            .type = trace::basicTypeIndex("MPI_DOUBLE"),
                            .elementBytes = sizeof value,
                            .bytes = sizeof value};
    std::memcpy(one.data, &value, sizeof value);
    return one;
}

Outliers outliersAmong(std::string_view operation, const std::vector<double>& values) {
    std::vector<trace::Contribution> all(values.size());
    std::ranges::transform(values, all.begin(),
                           [&](double value) { return doubleContribution(operation, value); });
    return findOutliers(all);
}

TEST(Contributions, RareValuesStandOut) {
    EXPECT_EQ(outliersAmong("SUM", {1, 2, NAN, 3}), (Outliers{{2, NotFinite}}));
    EXPECT_EQ(outliersAmong("SUM", {1, 2, 3, 1e9, 2}), (Outliers{{3, FarOff}}));
    EXPECT_EQ(outliersAmong("MIN", {2, 1, 3, 4}), (Outliers{{1, Decides}}));
    EXPECT_EQ(outliersAmong("MAX", {2, 1, 3, 4}), (Outliers{{3, Decides}}));
    EXPECT_EQ(outliersAmong("MIN", {2, -1, 3, 4}), (Outliers{{1, FarOff}, {1, Decides}}));
    EXPECT_EQ(outliersAmong("LAND", {1, 9, 0, 4}), (Outliers{{2, FarOff}, {2, Decides}}));
}

TEST(Contributions, CommonValuesDoNot) {
    EXPECT_EQ(outliersAmong("SUM", {1, 2, 3, 4}), Outliers());
    EXPECT_EQ(outliersAmong("SUM", {NAN, NAN, NAN, 4}), Outliers());
    EXPECT_EQ(outliersAmong("MIN", {1, 1, 1, 1}), Outliers());
}

TEST(Contributions, SeveralSavesFollowTheCheckRecords) {
    std::byte item[64];
    const std::byte record[5] = {};
    std::string values(reinterpret_cast<const char*>(item),
                       trace::ValueWriter().put(item, trace::ValueKind::Check, 3, sizeof record, record));
    for (const std::uint64_t event : {7U, 9U}) {
        trace::Contribution one = doubleContribution("SUM", 0);
        one.event = event;
        one.data[4] = std::byte('a' + event);
        appendContributions(values, {reinterpret_cast<const char*>(&one), sizeof one});
    }
    const StoredContributions stored(values);
    EXPECT_EQ(stored.bytesAt(7, 4, 1), "h");
    EXPECT_EQ(stored.bytesAt(9, 4, 1), "j");
    EXPECT_EQ(stored.bytesAt(9, 4, 5), "");
    EXPECT_EQ(stored.at(8), nullptr);
}

TEST(Contributions, RandomEntriesAreSoundOrLeftOut) {
    // NOLINTNEXTLINE(bugprone-random-generator-seed)
    std::mt19937 random(1);
    std::size_t accepted = 0;
    for (int round = 0; round < 2000; ++round) {
        trace::Contribution one{.event = 1,
                                .operation = std::uint8_t(random() % 24),
                                .type = std::uint8_t(random() % 100),
                                .elementBytes = std::uint8_t(random() % 34),
                                .bytes = std::uint8_t(random() % 80)};
        std::ranges::generate(one.data, [&] { return std::byte(random()); });
        std::string values;
        appendContributions(values, {reinterpret_cast<const char*>(&one), sizeof one - random() % 8 / 7});
        const StoredContributions stored(values);
        if (const trace::Contribution* read = stored.at(1)) {
            ++accepted;
            ASSERT_LE(read->bytes, sizeof read->data);
            EXPECT_EQ(findOutliers(std::vector(4, *read)), Outliers());
        }
    }
    EXPECT_GT(accepted, 200U);
}

} // namespace
} // namespace stopline::replay
