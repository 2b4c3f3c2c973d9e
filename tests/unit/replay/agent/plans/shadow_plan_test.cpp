#undef slots // Qt's keyword is a member of DataControl

#include "replay/agent/plans/shadow_plan.h"
#include "replay/protocol/host/checkpoint_policy.h"

#include <gtest/gtest.h>

namespace stopline::agent {
namespace {

using enum trace::ShadowKind;
using ShadowTasks = std::vector<ShadowTask>;

/// A run of 1,206 events, with a checkpoint after MPI_Init.
struct IdleRun {
    TimeNs perEvent = 100'000'000;
    std::uint64_t copies = 0;
    bool replaysFail = false;
    std::vector<trace::CheckpointInfo> checkpoints{{.event = 2, .position = {}, .time = 2 * perEvent}};

    ShadowTasks follow(ShadowPlan plan) {
        ShadowTasks tasks;
        while (const auto task = plan.next({checkpoints, 1206, 1206 * perEvent, copies, 64})) {
            tasks.push_back(*task);
            if (!replaysFail && task->kind != Approaches) {
                checkpoints.push_back({.replayed = task->kind == FillsGap ? trace::kFillsGap : 1,
                                       .event = task->event,
                                       .position = {},
                                       .time = TimeNs(task->event) * perEvent,
                                       .bytes = 1});
                copies -= task->kind == FillsGap ? 1 : 0;
            }
        }
        return tasks;
    }
};

TEST(ShadowPlan, TwoCopiesServeTheMiddleAndThePlace) {
    IdleRun run{.copies = 2};
    EXPECT_EQ(run.follow(ShadowPlan(1206)), (ShadowTasks{{FillsGap, 602}, {EndsInCheckpoint, 1202}}));
    EXPECT_EQ(run.follow(ShadowPlan(1206)), ShadowTasks());
}

TEST(ShadowPlan, ThePlaceComesBeforeLaterGaps) {
    EXPECT_EQ(IdleRun{.copies = 5}.follow(ShadowPlan(400)),
              (ShadowTasks{{FillsGap, 302}, {Approaches, 400}, {FillsGap, 602}, {FillsGap, 902}}));
}

TEST(ShadowPlan, AmpleMemoryLeavesNoGapAboveATenthOfTheRun) {
    IdleRun run{.copies = 1000};
    std::uint64_t last = 2;
    for (const ShadowTask& task : run.follow(ShadowPlan(0))) {
        EXPECT_LE(task.event - std::exchange(last, task.event), 120U);
    }
    EXPECT_LE(1206 - last, 120U);
    EXPECT_LE(run.checkpoints.size(), 14U);
}

TEST(ShadowPlan, AShortRunHasNoGaps) {
    EXPECT_EQ((IdleRun{.perEvent = 1000, .copies = 9}.follow(ShadowPlan(1206))),
              (ShadowTasks{{Approaches, 1206}}));
    EXPECT_EQ((IdleRun{.perEvent = 1000, .copies = 1}.follow(ShadowPlan(1206))), ShadowTasks());
}

TEST(ShadowPlan, NothingRunsWithoutMemory) {
    EXPECT_EQ(IdleRun().follow(ShadowPlan(1206)), ShadowTasks());
}

TEST(ShadowPlan, AFailedReplayIsNotRepeated) {
    EXPECT_EQ((IdleRun{.copies = 5, .replaysFail = true}.follow(ShadowPlan(0))),
              (ShadowTasks{{FillsGap, 302}}));
}

TEST(ShadowPlan, FilledGapsGiveWayToTheHistory) {
    IdleRun run{.copies = 2};
    run.follow(ShadowPlan(1206));
    run.checkpoints.push_back({.event = 1300, .position = {}, .bytes = 1});
    EXPECT_EQ(chooseVictim(run.checkpoints, {.memoryBytes = 2}), 2U);
    run.checkpoints.erase(run.checkpoints.begin() + 2);
    EXPECT_EQ(chooseVictim(run.checkpoints, {.memoryBytes = 2}), std::nullopt);
    EXPECT_EQ(chooseVictim(run.checkpoints, {.memoryBytes = 1}), 1U);
}

} // namespace
} // namespace stopline::agent
