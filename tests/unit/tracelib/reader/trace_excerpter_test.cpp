#include "tracelib/reader/trace_excerpter.h"

#include "tests/unit/tracelib/reader/excerpt_image.h"

#include <gtest/gtest.h>

#include <random>

namespace stopline::trace {
namespace {

/// A rank that sends with the given number of tags, and polls now and then.
class ExcerptedRank {
  public:
    explicit ExcerptedRank(std::int32_t tags, std::uint64_t ringBytes = 0)
        : mapping(kDefaultToleranceNs, std::size_t{64} << 20, ringBytes), m_tags(tags) {}

    void send(std::uint64_t count) {
        constexpr std::uint64_t kLongestDelay = 300'000;
        for (; count > 0; --count) {
            const auto tag = std::int32_t(m_sends++ % std::uint64_t(m_tags));
            for (const EventKind kind : {EventKind::Begin, EventKind::End}) {
                m_now += TimeNs(m_random() % kLongestDelay);
                mapping.recorder.append(testing::sendDetails(tag, kind), m_now);
            }
            for (const EventKind kind : {EventKind::Begin, EventKind::End}) {
                DetailsView poll;
                poll.kind = kind;
                poll.function = FunctionId::Iprobe;
                mapping.recorder.append(poll, m_now, m_sends % 300);
            }
        }
    }

    testing::Mapping mapping;

  private:
    std::int32_t m_tags;
    std::uint64_t m_sends = 0;
    std::mt19937_64 m_random{1}; // NOLINT(bugprone-random-generator-seed)
    TimeNs m_now = 0;
};

constexpr std::uint64_t kEventsPerExcerptedSend = 4;

void expectEndOfTrace(const RankImage& excerpt, const RankImage& trace) {
    RankReader part;
    RankReader whole;
    ASSERT_EQ(part.update(excerpt), "");
    ASSERT_EQ(whole.update(trace), "");
    ASSERT_EQ(part.lastEvent(), whole.lastEvent());
    const std::size_t skipped = part.firstEvent().value() - whole.firstEvent().value();
    for (std::size_t i = 0; i < part.events().size(); ++i) {
        const DecodedEvent& got = part.events()[i];
        const DecodedEvent& wanted = whole.events().at(skipped + i);
        ASSERT_EQ(part.details(got.details), whole.details(wanted.details));
        ASSERT_EQ(got.execution, wanted.execution);
        ASSERT_EQ(got.pollFailures, wanted.pollFailures);
    }
}

/// Checks that the start has counted each earlier send.
StartState checkedStartOfExcerpt(const RankImage& excerpt) {
    const StartState start = StartState::unpack(excerpt.start).value();
    std::uint64_t sends = 0;
    for (const StartCount& count : start.counts) {
        sends += count.what == Counted::Send ? count.count : 0;
    }
    EXPECT_FALSE(start.isIncomplete);
    EXPECT_TRUE(start.calls.empty());
    EXPECT_EQ(sends, (start.firstEvent + 1) / kEventsPerExcerptedSend);
    return start;
}

TEST(TraceExcerpter, GivesTheLastEventsOfAnyRange) {
    ExcerptedRank rank(3);
    rank.send(30'000);
    TraceExcerpter excerpter;
    for (const std::uint64_t most : {2U, 7U, 256U, 50'000U, 100U, 119'998U}) {
        SCOPED_TRACE(most);
        testing::ExcerptImage excerpt;
        excerpt.pull(excerpter, rank.mapping, most);
        expectEndOfTrace(excerpt.image, rank.mapping.image());
        EXPECT_EQ(checkedStartOfExcerpt(excerpt.image).firstEvent, 120'001 - most / 2 * 2);
    }
}

TEST(TraceExcerpter, ContinuesUntilThereAreTooManyNewEvents) {
    constexpr std::uint64_t kMost = 20'000;
    ExcerptedRank rank(3);
    TraceExcerpter excerpter;
    testing::ExcerptImage excerpt;
    for (const std::uint64_t sends : {0U, 1U, 5000U, 0U, 5000U, 4000U}) {
        rank.send(sends);
        excerpt.pull(excerpter, rank.mapping, kMost);
        EXPECT_TRUE(excerpt.image.start.empty());
        expectEndOfTrace(excerpt.image, rank.mapping.image());
    }
    rank.send(5001);
    excerpt.pull(excerpter, rank.mapping, kMost);
    EXPECT_EQ(checkedStartOfExcerpt(excerpt.image).firstEvent, 14'002 * kEventsPerExcerptedSend + 1);
    expectEndOfTrace(excerpt.image, rank.mapping.image());
}

TEST(TraceExcerpter, CountsMoreChannelsThanTheLibraryHasRoomFor) {
    constexpr std::int32_t kTags = 40'000;
    ExcerptedRank rank(kTags);
    rank.send(2 * kTags);
    TraceExcerpter excerpter;
    testing::ExcerptImage excerpt;
    excerpt.pull(excerpter, rank.mapping, 10'000);
    EXPECT_EQ(checkedStartOfExcerpt(excerpt.image).counts.size(), std::size_t{kTags});
    expectEndOfTrace(excerpt.image, rank.mapping.image());
}

TEST(TraceExcerpter, StartsAfterTheEventsThatTheRankHasOverwritten) {
    ExcerptedRank rank(3, kLeastBlockBytes);
    while (rank.mapping.header().blockLength < 2 * kLeastBlockBytes) {
        rank.send(10'000);
    }
    TraceExcerpter excerpter;
    testing::ExcerptImage excerpt;
    excerpt.pull(excerpter, rank.mapping, rank.mapping.header().eventCount);
    expectEndOfTrace(excerpt.image, rank.mapping.image());
    EXPECT_GT(checkedStartOfExcerpt(excerpt.image).firstEvent, 1U);
}

TEST(TraceExcerpter, RefusesADamagedTrace) {
    ExcerptedRank rank(3);
    rank.send(30'000);
    rank.mapping.bytes()[kBlockOffset] ^= std::byte{1};
    EXPECT_FALSE(testing::excerptOf(*std::make_unique<TraceExcerpter>(), rank.mapping, 0, 100));
}

} // namespace
} // namespace stopline::trace
