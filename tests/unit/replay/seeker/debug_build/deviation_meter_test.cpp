#include "replay/seeker/questions/debug_build/deviation_meter.h"

#include <gtest/gtest.h>

#include <cmath>

namespace stopline::debug_build {
namespace {

class DeviationMeterTest : public testing::Test {
  protected:
    /// The messages have the events 1, 2 and so on.
    template <typename Value>
    void send(const char* type, const std::vector<Value>& original, const std::vector<Value>& other) {
        trace::SendSample sample{};
        sample.event = ++m_event;
        sample.series = sample.bytes = original.size() * sizeof(Value);
        sample.signature = {1, false, {{trace::basicTypeIndex(type), sizeof(Value), 1}}};
        m_meter.add(sample, std::as_bytes(std::span(original)).data(),
                    std::as_bytes(std::span(other)).data());
    }
    [[nodiscard]] const Deviation& result() const { return m_meter.result(); }

  private:
    DeviationMeter m_meter;
    std::uint64_t m_event = 0;
};

TEST_F(DeviationMeterTest, RoundingIsRelativeToTheLargestValue) {
    send<double>("MPI_DOUBLE", {4, 0}, {4, 1e-15});
    EXPECT_EQ(result().largest.size, "2.5e-16");
    EXPECT_EQ(result().largest.index, 1U);
    EXPECT_EQ(result().jump.event, 0U);
}

TEST_F(DeviationMeterTest, EarlierHugeValuesHideNoDifference) {
    send<double>("MPI_DOUBLE", {1e20}, {1e20 + 1e5});
    send<double>("MPI_DOUBLE", {100}, {99});
    EXPECT_EQ(result().largest.size, "0.01");
}

TEST_F(DeviationMeterTest, SubnormalNumbersAreAlike) {
    send<double>("MPI_DOUBLE", {7e-310}, {0});
    EXPECT_EQ(result().largest.event, 0U);
}

TEST_F(DeviationMeterTest, RoundingThatGrowsIsNoJump) {
    for (int exponent = -15; exponent <= 0; ++exponent) {
        send<double>("MPI_DOUBLE", {1}, {1 + std::pow(10, exponent)});
    }
    EXPECT_EQ(result().largest.size, "0.5");
    EXPECT_EQ(result().jump.event, 0U);
}

TEST_F(DeviationMeterTest, AResidualNearZeroIsNoJump) {
    send<double>("MPI_DOUBLE", {1e-17}, {-3e-17});
    EXPECT_EQ(result().jump.event, 0U);
}

TEST_F(DeviationMeterTest, TheFirstJumpAfterRoundingCounts) {
    send<float>("MPI_FLOAT", {1}, {1.0000001F});
    send<float>("MPI_FLOAT", {1}, {1.5});
    send<float>("MPI_FLOAT", {1}, {NAN});
    EXPECT_EQ(result().jump.event, 2U);
    EXPECT_EQ(result().jump.other, "1.5");
    EXPECT_EQ(result().largest.size, "inf");
}

TEST_F(DeviationMeterTest, AnIntegerIsAJumpUnlessItMayBeAnAddress) {
    send<std::int64_t>("MPI_AINT", {0x5555'0000'1000}, {0x5555'0000'2000});
    send<int>("MPI_INT", {7, 8}, {7, 9});
    EXPECT_EQ(result().measured, 1U);
    EXPECT_EQ(result().jump.original, "8");
}

TEST_F(DeviationMeterTest, RoundingCanChangeACount) {
    send<double>("MPI_DOUBLE", {1}, {1 + 1e-15});
    send<int>("MPI_INT", {8}, {9});
    EXPECT_EQ(result().jump.event, 0U);
}

TEST_F(DeviationMeterTest, BytesCountOnlyIfTheyLookLikeRoundedDoubles) {
    send<double>("MPI_BYTE", {1}, {2});
    send<double>("MPI_BYTE", {1}, {1 + 1e-12});
    EXPECT_EQ(result().measured, 1U);
    EXPECT_EQ(result().largest.size, "1e-12");
}

} // namespace
} // namespace stopline::debug_build
