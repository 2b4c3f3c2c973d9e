#include "replay/analyses/explain/explain_budget.h"

#include "tests/unit/replay/support/script.h"

#include <gtest/gtest.h>

namespace stopline::replay::test {

TEST(ExplainBudget, GrowsWithTheJob) {
    using namespace std::chrono_literals;
    const auto budgetOf = [](std::chrono::nanoseconds run) {
        Job job(2);
        job[1].sleep((run - 1ms).count());
        job[1].finalize();
        return defaultExplainBudget(job.timeline());
    };
    EXPECT_EQ(budgetOf(1s), 120s);
    EXPECT_EQ(budgetOf(10s), 400s);
    EXPECT_EQ(budgetOf(2h), 24h);
}

} // namespace stopline::replay::test
