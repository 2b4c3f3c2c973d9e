#include "replay/model/summaries/call_cursor.h"
#include "replay/model/summaries/range_profile.h"
#include "tests/unit/replay/support/script.h"
#include "tests/unit/replay/support/simulator.h"

#include <gtest/gtest.h>

namespace stopline::replay::test {
namespace {

std::vector<CallRef> walked(CallCursor cursor) {
    std::vector<CallRef> calls;
    cursor.advance({}, [&](CallRef call) {
        calls.push_back(call);
        return true;
    });
    return calls;
}

TEST(CallFilter, WaitsAndWildcardsFollowTheirMessages) {
    Job job(2);
    for (const int tag : {5, 6}) {
        job[0].send(1, tag);
        job[1].wait(job[1].irecv(0, kAnyTag), {0, tag});
    }
    const Timeline timeline = job.timeline();
    const auto passing = [&](const CallFilter& filter) {
        return walked({timeline, {}, filter, {}, CallCursor::Direction::Forward});
    };
    EXPECT_EQ(passing({.tag = 6}), (std::vector{at(0, 2), at(1, 3), at(1, 4)}));
    EXPECT_EQ(passing({worldComm(2).id, 5, {RankId{1}}}), (std::vector{at(1, 1), at(1, 2)}));
    EXPECT_TRUE(passing({.comm = selfComm(0).id}).empty());
}

TEST(RangeProfile, ClipsCallsAtTheEdges) {
    Job job(2);
    for (int i = 0; i < 5; ++i) {
        job[0].send(1); // from 200 + 200 i to 300 + 200 i
    }
    job[1].recv(0, 9);
    job[1].unfinished();
    const Timeline timeline = job.timeline();
    RangeProfile profile(timeline, RunRange::ofTime(timeline, 270, 610), {});
    ASSERT_TRUE(profile.advance({}));
    EXPECT_EQ(profile.traffic(), (std::vector<Traffic>{{RankId{0}, RankId{1}, 2, 16}}));
    const auto sites = profile.sites([](CallRef) { return "a.c:1"; });
    ASSERT_EQ(sites.size(), 2U);
    EXPECT_EQ(std::tuple(sites[0].function, sites[0].total), std::tuple(FunctionId::Recv, 340));
    EXPECT_EQ(std::tuple(sites[1].calls, sites[1].total, sites[1].longestCall),
              std::tuple(3U, 30 + 100 + 10, at(0, 2)));
}

TEST(RangeProfile, TellsComputingFromWaiting) {
    Job job(2);
    job[0].sleep(1000);
    job[0].send(1); // from 1200 to 1300
    job[1].recv(0); // from 200 to 300
    job[1].finalize();
    const Timeline timeline = job.timeline();
    const auto timesOf = [&](const RunRange& range) {
        RangeProfile profile(timeline, range, {.ranks = {RankId{0}}});
        profile.advance({});
        return profile.rankTimes();
    };
    EXPECT_EQ(timesOf({}), (std::vector<RankTime>{{RankId{0}, 1100, 100}}));
    EXPECT_EQ(timesOf(RunRange::ofTime(timeline, 900, 1250)), (std::vector<RankTime>{{RankId{0}, 300, 50}}));
    EXPECT_EQ(timesOf(RunRange::ofTime(timeline, 500, 700)), (std::vector<RankTime>{{RankId{0}, 200, 0}}));
}

TEST(RangeProfile, AStepHasWholeExchanges) {
    Job job(2);
    for (int step = 0; step < 4; ++step) {
        for (const int rank : {0, 1}) {
            job[std::size_t(rank)].sleep(TimeNs{250} * rank); // rank 1 falls behind
            job[std::size_t(rank)].sendrecv(1 - rank, 1 - rank);
            job[std::size_t(rank)].sendrecv(1 - rank, 1 - rank);
        }
    }
    const Timeline timeline = job.timeline();
    const RankId shown{0};
    const RunRange::Events second{EventIndex{7}, EventIndex{11}};
    RunRange range = RunRange::ofTime(timeline, timeline.axisTime(shown, second.first),
                                      timeline.axisTime(shown, second.end));
    range.setEvents(shown, second);
    range.markAsStepOf(shown);
    RangeProfile profile(timeline, range, {});
    ASSERT_TRUE(profile.advance({}));
    EXPECT_EQ(profile.traffic(),
              (std::vector<Traffic>{{RankId{0}, RankId{1}, 2, 16}, {RankId{1}, RankId{0}, 2, 16}}));
}

TEST(RangeProfile, CountsTheMessagesOfRandomPrograms) {
    Random random(1); // NOLINT(bugprone-random-generator-seed)
    for (int round = 0; round < 100; ++round) {
        const Timeline timeline = load(run(randomProgram(random), {}).trace);
        const RunRange::Events events{EventIndex{below(random, 10)}, EventIndex{10 + below(random, 60)}};
        std::map<std::pair<RankId, RankId>, std::pair<std::uint64_t, std::uint64_t>> expected;
        for (const Message& message : timeline.messages()) {
            const EventIndex sent = message.send ? timeline.call(*message.send).begin : events.end;
            if (sent >= events.first && sent < events.end && message.state != MessageState::Cancelled) {
                auto& [count, bytes] = expected[{message.sender, message.receiver}];
                ++count;
                bytes += message.bytes;
            }
        }
        RangeProfile profile(timeline, RunRange(std::vector(std::size_t(timeline.rankCount()), events)), {});
        profile.advance({});
        decltype(expected) actual;
        for (const Traffic& pair : profile.traffic()) {
            actual[{pair.sender, pair.receiver}] = {pair.messages, pair.bytes};
        }
        EXPECT_EQ(actual, expected) << round;
    }
}

TEST(RangeProfile, CountsALongRunInSlices) {
    Job job(3);
    for (int i = 0; i < 55'000; ++i) {
        job[0].send(2);
        job[2].recv(0);
    }
    job[1].send(0);
    const Timeline timeline = job.timeline();
    RangeProfile profile(timeline, {}, {});
    int slices = 1;
    while (!profile.advance(Deadline(std::chrono::milliseconds(0)))) {
        ++slices;
    }
    EXPECT_GT(slices, 100);
    EXPECT_EQ(profile.traffic(),
              (std::vector<Traffic>{{RankId{0}, RankId{2}, 55'000, 440'000}, {RankId{1}, RankId{0}, 1, 8}}));
}

TEST(CallCursor, ContinuesFromAnyCallInBothDirections) {
    Random random(2); // NOLINT(bugprone-random-generator-seed)
    for (int round = 0; round < 50; ++round) {
        const Timeline timeline = load(run(randomProgram(random), {}).trace);
        std::vector<CallRef> all;
        for (int rank = 0; rank < timeline.rankCount(); ++rank) {
            for (std::uint32_t call = 0; call < timeline.callCount(RankId{rank}); ++call) {
                all.push_back(at(rank, call));
            }
        }
        std::ranges::stable_sort(
            all, {}, [&](CallRef call) { return timeline.axisTime(call.rank, timeline.call(call).begin); });
        const auto from = all.begin() + std::ptrdiff_t(below(random, all.size()));
        EXPECT_EQ(walked({timeline, {}, {}, *from, CallCursor::Direction::Forward}),
                  std::vector(from + 1, all.end()));
        EXPECT_EQ(walked({timeline, {}, {}, *from, CallCursor::Direction::Backward}),
                  std::vector(std::reverse_iterator(from), all.rend()));
    }
}

} // namespace
} // namespace stopline::replay::test
