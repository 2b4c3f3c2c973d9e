#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/rewind/cuts.h"
#include "replay/debugger/rewind/re_execution.h"
#include "tests/unit/replay/debugger/rewind/fake_rewinder.h"

#include <gtest/gtest.h>

namespace stopline::replay::test {
namespace {

using namespace Qt::StringLiterals;
using State = RewindControl::State;

Target targetAt(std::uint64_t event) {
    return {{EventIndex(event), false}, {}, StopWhy::Stopline};
}

class RewindControlTest : public testing::Test {
  protected:
    RewindControlTest() {
        QObject::connect(&control, &RewindControl::finished,
                         [this](const RewindOutcome& outcome) { outcomes.push_back(outcome); });
    }

    RewindControl control;
    FakeRewinder& fallback = FakeRewinder::addTo(control);
    FakeRewinder& preferred = FakeRewinder::addTo(control);
    RewindRequest request{{targetAt(8)}, {targetAt(4)}, true};
    std::vector<RewindOutcome> outcomes;
};

TEST_F(RewindControlTest, GoesThroughAllStates) {
    const auto surveyed = control.survey([this] { control.start(request); });
    EXPECT_EQ(control.state(), State::Surveying);
    surveyed();
    EXPECT_EQ(control.state(), State::Moving);
    EXPECT_EQ(control.active(), &preferred);
    preferred.succeed();
    EXPECT_EQ(control.state(), State::Arriving);
    EXPECT_TRUE(outcomes.at(0).ok);
    control.reset();
    EXPECT_EQ(control.state(), State::Idle);
    EXPECT_FALSE(preferred.abandoned);
    EXPECT_TRUE(fallback.requests.empty());
}

TEST_F(RewindControlTest, CancelledSurveyDoesNotEndTheNextOne) {
    int ran = 0;
    const auto first = control.survey([&] { ran += 1; });
    EXPECT_TRUE(control.cancelSurvey());
    const auto second = control.survey([&] { ran += 10; });
    first();
    EXPECT_EQ(control.state(), State::Surveying);
    second();
    second();
    EXPECT_EQ(ran, 10);
}

TEST_F(RewindControlTest, DroppedSurveyReturnsToIdle) {
    control.survey([] {});
    EXPECT_EQ(control.state(), State::Idle);
    EXPECT_FALSE(control.cancelSurvey());
}

TEST_F(RewindControlTest, FallsBackAfterARefusal) {
    preferred.refusal = u"no checkpoint"_s;
    control.start(request);
    EXPECT_TRUE(fallback.requests.at(0).allStopped);
    EXPECT_EQ(control.fallbackReasons(), QStringList{u"no checkpoint"_s});
}

TEST_F(RewindControlTest, FallsBackOnTheWay) {
    control.start(request);
    emit preferred.declined(u"damaged log"_s);
    EXPECT_EQ(fallback.requests.at(0).to, request.to);
    EXPECT_FALSE(fallback.requests.at(0).allStopped);
    preferred.succeed();
    EXPECT_EQ(control.state(), State::Moving);
}

TEST_F(RewindControlTest, DoesNotFallBackAfterCancel) {
    control.start(request);
    control.cancel({.cause = u"cancelled"_s});
    emit preferred.declined(u"interrupted"_s);
    EXPECT_TRUE(fallback.requests.empty());
    EXPECT_FALSE(outcomes.at(0).ok);
}

TEST_F(RewindControlTest, FailsWithAllReasons) {
    preferred.refusal = u"one"_s;
    fallback.refusal = u"two"_s;
    control.start(request);
    EXPECT_FALSE(outcomes.at(0).ok);
    EXPECT_EQ(outcomes.at(0).text, u"one; two"_s);
}

TEST_F(RewindControlTest, ResetAbandonsWithoutAnOutcome) {
    control.start(request);
    control.reset();
    EXPECT_TRUE(preferred.abandoned);
    preferred.succeed();
    EXPECT_TRUE(outcomes.empty());
}

TEST(ReExecution, ConfiguresRanksForTheRewindUnderWay) {
    const RankTable ranks;
    const Recording recording(1);
    std::vector<Target> restartedFor;
    ReExecution rerun(ranks, {[&]() -> const Recording& { return recording; },
                              [&](const std::vector<Target>& to) { restartedFor = to; },
                              {},
                              [](std::vector<Target> targets) { return targets; }});
    for (const std::uint64_t event : {1U, 6U}) {
        rerun.start({{Target{}}, {targetAt(event)}, false});
        EXPECT_EQ(restartedFor, std::vector{targetAt(event)});
        EXPECT_EQ(rerun.progress(), u"0 of 1 ranks there"_s);
        agent::RankConfig config;
        rerun.configure(RankId(0), config);
        EXPECT_EQ(config.threshold, EventIndex(event));
        EXPECT_EQ(config.gate, event == 1 ? trace::Gate::Constructor : trace::Gate::InitEnd);
        rerun.abandon();
    }
}

TEST(ReExecution, ContinuesOnlyTowardsLaterTargets) {
    const Target here = targetAt(4);
    Target between = here;
    between.mark.kind = Mark::Kind::Code;
    between.mark.stops.emplace_back();
    RankView view;
    view.phase = RankPhase::Stopped;
    view.place = here.place;
    EXPECT_TRUE(canRunForward(view, between, targetAt(5)));
    EXPECT_TRUE(canRunForward(view, between, between));
    EXPECT_FALSE(canRunForward(view, here, targetAt(3)));
    EXPECT_FALSE(canRunForward(view, between, here));
    EXPECT_FALSE(canRunForward(view, here, between));
    view.why = StopWhy::Abort;
    EXPECT_FALSE(canRunForward(view, here, targetAt(5)));
}

} // namespace
} // namespace stopline::replay::test
