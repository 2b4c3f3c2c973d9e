#include "replay/seeker/questions/process_state/operand_names.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

namespace stopline::verify {
namespace {

constexpr const char* kRequest = "process 7 0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17\n"
                                 "cell 4096 1\nwords u i\nvariable u 100 4096 8 0 -1 3 -16\n";

TEST(OperandRequest, MutationsGiveNoAxisWithoutAStride) {
    std::mt19937 random(1); // NOLINT(bugprone-random-generator-seed): repeatable
    for (int round = 0; round < 3000; ++round) {
        std::string text = kRequest;
        for (int left = round % 5; left > 0; --left) {
            text[random() % text.size()] = "00-9 \nx"[random() % 7];
        }
        std::istringstream stream(text);
        const OperandRequest request = OperandRequest::parse(stream).value_or(OperandRequest());
        ASSERT_TRUE(text != kRequest || request.variables.at(0).axes.at(0).stride == -16);
        for (const OperandRequest::Variable& variable : request.variables) {
            ASSERT_EQ(std::ranges::count(variable.axes, 0, &Axis::stride), 0) << text;
        }
    }
}

TEST(Subscripts, FollowReversedAndTransposedAxes) {
    const std::vector<Axis> axes{{1, 4, -24}, {0, 3, 8}};
    std::int64_t offset = 2 * -24 + 8 + 4;
    EXPECT_EQ(subscriptsAt(axes, offset, true), "(3,1)");
    EXPECT_EQ(offset, 4);
}

} // namespace
} // namespace stopline::verify
