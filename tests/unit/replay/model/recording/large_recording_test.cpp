// Recordings that fill many compressed pages.
#include "tests/unit/replay/model/recording/recording_fixture.h"

namespace stopline::replay::test {
namespace {

using LargeRecording = RecordingFileTest;

constexpr std::uint32_t kCallsPerIteration = 6;

void expectSamePrefix(const Timeline& start, const Timeline& whole) {
    for (std::int32_t i = 0; i < kRanks; ++i) {
        const RankId rank(i);
        EXPECT_NEAR(static_cast<double>(start.lastEvent(rank).value()), 50'000, 100);
        for (std::uint64_t event = 1; event <= start.lastEvent(rank).value(); event += 101) {
            ASSERT_EQ(start.details(rank, start.eventDetails(rank, EventIndex(event))),
                      whole.details(rank, whole.eventDetails(rank, EventIndex(event))));
        }
    }
    for (const MessageIndex open : start.openMessages()) {
        EXPECT_FALSE(start.messages()[open.value()].done) << "received, but sent after the cut";
    }
}

void expectIteration(const Timeline& timeline, std::uint32_t iteration) {
    const auto call = [&](std::int32_t rank, std::uint32_t offset) {
        return CallRef{RankId(rank), CallIndex(iteration * kCallsPerIteration + offset)};
    };
    const Message toRight = timeline.messages()[timeline.messagesOf(call(3, 2)).at(0).value()];
    EXPECT_EQ(toRight.post, MaybeCall(call(0, 0)));
    EXPECT_EQ(toRight.done, MaybeCall(call(0, 4)));
    EXPECT_EQ(timeline.collectives()[iteration].finished[2], MaybeCall(call(2, 5)));
    const Call allreduce = timeline.call(call(1, 5));
    EXPECT_EQ(timeline.pastFrontier({call(1, 5), true}).cut, Cut(kRanks, {allreduce.end, false}));
    EXPECT_EQ(timeline.futureFrontier({call(1, 5), false}).cut, Cut(kRanks, {allreduce.begin, false}));
    EXPECT_EQ(timeline.messagesAcross(std::vector(kRanks, timeline.call(call(0, 4)).begin)).size(),
              2U * kRanks);
}

TEST_F(LargeRecording, ShowsItsStartFirstAndStaysSmall) {
    write();
    std::unique_ptr<Recording> start;
    std::vector<int> percents;
    const LoadObserver observer{[&](std::unique_ptr<Recording> preview) { start = std::move(preview); },
                                [&](int percent) { percents.push_back(percent); }, nullptr};
    LoadedRecording loaded;
    ASSERT_EQ(loadRecording(QString::fromStdString(m_path), loaded, nullptr, 0, Tallied::No, &observer),
              QString());
    const Timeline& timeline = loaded.recording->timeline();
    ASSERT_NE(start, nullptr);
    expectSamePrefix(start->timeline(), timeline);
    EXPECT_TRUE(std::ranges::is_sorted(percents));
    EXPECT_GT(percents.back(), 70);

    const std::uint64_t events = kRanks * kIterations * 2 * kCallsPerIteration;
    EXPECT_LT(timeline.memoryBytes(), 3 * events);
    EXPECT_TRUE(timeline.openMessages().empty());
    for (const std::uint32_t iteration : {0U, 1023U, 1024U, 17'777U, 29'999U}) {
        expectIteration(timeline, iteration);
    }
}

TEST_F(LargeRecording, RanksBeyond65536ShareTheirWorld) {
    constexpr std::int32_t kMany = 70'000;
    RecordingWriter writer;
    ASSERT_EQ(writer.open(m_path), "");
    for (const std::int32_t rank : {0, kMany - 1}) { // neighbours in the ring
        ASSERT_TRUE(writer.add(ChunkType::Rank, rank, {}));
        ASSERT_TRUE(writer.addImage(rank, bench::recording(rank, kMany, 1), true));
    }
    writeEnd(writer);
    ASSERT_EQ(writer.finish(), "");
    LoadedRecording loaded;
    ASSERT_EQ(loadRecording(QString::fromStdString(m_path), loaded), QString());
    const Timeline& timeline = loaded.recording->timeline();
    const RankId last(kMany - 1);
    ASSERT_EQ(timeline.rankCount(), kMany);
    EXPECT_EQ(timeline.comm(last, kCommWorld), bench::world(kMany));
    EXPECT_EQ(&timeline.comm(last, kCommWorld), &timeline.comm(RankId(0), kCommWorld));
    const Message toRight = timeline.messages()[timeline.messagesOf({last, CallIndex(2)}).at(0).value()];
    EXPECT_EQ(toRight.post, MaybeCall(CallRef{RankId(0), CallIndex(0)}));
}

TEST_F(LargeRecording, CancellingStopsWithinABlock) {
    write();
    std::atomic<bool> cancelled{false};
    int blocks = 0;
    const LoadObserver observer{[](std::unique_ptr<Recording> /*start*/) {},
                                [&](int) { cancelled = ++blocks >= 3; }, nullptr};
    LoadedRecording loaded;
    EXPECT_EQ(loadRecording(QString::fromStdString(m_path), loaded, &cancelled, 0, Tallied::No, &observer),
              QStringLiteral("cancelled"));
    EXPECT_EQ(blocks, 3);
}

} // namespace
} // namespace stopline::replay::test
