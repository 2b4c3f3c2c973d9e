// Programs whose tags and sizes change in every step.
#include "tests/bench/timeline/varying.h" // before Qt, which takes a word of it for its own

#include "replay/model/recording/open_requests.h"

#include <gtest/gtest.h>

namespace stopline::replay::test {
namespace {

using bench::Varying;

class VaryingRecording : public testing::TestWithParam<Varying> {
  protected:
    /// Every event that is kept has its details, and each message its own two halves.
    static void expectSteps(const Timeline& timeline, std::uint64_t fromStep, std::uint64_t steps) {
        const RankId rank(0);
        for (std::uint64_t step = fromStep; step < steps; step += 37) {
            const std::vector<trace::EventDetails> events = bench::varyingStep(GetParam(), 0, step);
            for (std::uint64_t i = 0; i < events.size(); ++i) {
                const EventIndex event(step * events.size() + i + 1);
                ASSERT_EQ(*timeline.sharedDetails(rank, timeline.eventDetails(rank, event)), events[i]);
                if (events[i].sendTag != kNoTag) {
                    expectMessage(timeline, *timeline.callAt(rank, event), events[i], step, events.size());
                }
            }
        }
        EXPECT_TRUE(timeline.openMessages().empty());
    }

    static void expectMessage(const Timeline& timeline, CallRef send, const trace::EventDetails& sent,
                              std::uint64_t step, std::uint64_t eventsPerStep) {
        const Message message = timeline.messages()[timeline.messagesOf(send).at(0).value()];
        ASSERT_EQ(message.state, MessageState::Matched) << step;
        EXPECT_EQ(std::pair(message.tag, message.bytes), std::pair(sent.sendTag, sent.sendBytes));
        EXPECT_EQ((timeline.call(*message.done).end.value() - 1) / eventsPerStep, step);
    }
};

TEST_P(VaryingRecording, TakesUnder40BytesPerCall) {
    constexpr std::uint64_t kSteps = 100'000;
    const bench::ImagePair images = bench::varyingImages(GetParam(), kSteps);
    Recording recording(2);
    ASSERT_TRUE(bench::takeInTurns(recording, images));
    recording.buildIndex(nullptr);
    const Timeline& timeline = recording.timeline();
    const std::size_t bytes = timeline.memoryBytes();
    EXPECT_LT(bytes, std::size_t{40} * 2 * timeline.callCount(RankId(0)));
    expectSteps(timeline, 0, kSteps);

    recording.beginExecution();
    ASSERT_TRUE(bench::takeInTurns(recording, images));
    EXPECT_TRUE(openRequests(timeline, RankId(0)).empty());
    EXPECT_EQ(timeline.memoryBytes(), bytes) << "a replay and a pass over all events add nothing";
}

TEST_P(VaryingRecording, DropsTheOldestAndStillMatches) {
    constexpr std::uint64_t kSteps = 40'000;
    Recording recording(2);
    recording.setMostBytes(1 << 20);
    ASSERT_TRUE(bench::takeInTurns(recording, bench::varyingImages(GetParam(), kSteps)));
    const Timeline& timeline = recording.timeline();
    const std::uint64_t eventsPerStep = bench::varyingStep(GetParam(), 0, 0).size();
    const std::uint64_t first =
        std::max(timeline.firstEvent(RankId(0)), timeline.firstEvent(RankId(1))).value();
    EXPECT_GT(first, kSteps * eventsPerStep / 2);
    EXPECT_LE(timeline.reachableFrom(RankId(0)).event.value(), first + 2 * eventsPerStep);
    expectSteps(timeline, first / eventsPerStep + 1, kSteps);
}

INSTANTIATE_TEST_SUITE_P(Programs, VaryingRecording,
                         testing::Values(Varying::Halo, Varying::NewTags, Varying::RandomTags,
                                         Varying::Probed));

} // namespace
} // namespace stopline::replay::test
