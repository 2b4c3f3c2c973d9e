#include "tracelib/reader/start_state.h"
#include "tracelib/reader/trace_surveyor.h"

#include "tests/unit/tracelib/format/image.h"

#include <gtest/gtest.h>

#include <random>

namespace stopline::trace {
namespace {

/// A rank that only sends, with its agent.
class SurveyedRank {
  public:
    explicit SurveyedRank(std::uint64_t ringBytes = 0)
        : m_mapping(kDefaultToleranceNs, 64 << 20, ringBytes) {}

    void send(std::int32_t tag, std::uint64_t site = 0x1000) {
        DetailsView begin = testing::sendDetails(tag);
        begin.site = CodeAddress{site};
        m_mapping.recorder.append(begin, m_now += TimeNs(m_random() % 300'000));
        m_mapping.recorder.append(testing::sendDetails(tag, EventKind::End), m_now += 100);
    }

    /// The pieces are so small that they cut through blocks.
    void pull() {
        constexpr std::uint64_t kPieceBytes = 9999;
        const auto text = [](std::span<const std::byte> bytes) {
            return std::string_view(reinterpret_cast<const char*>(bytes.data()), bytes.size());
        };
        while (m_image.blocksFrom + m_image.blocks.size() < m_mapping.header().blockLength) {
            const std::uint64_t from = m_image.blocksFrom;
            const std::size_t size = m_image.blocks.size();
            m_mapping.pull(m_image, kPieceBytes);
            const bool isContinued = m_image.blocksFrom == from;
            restarts += isContinued ? 0 : 1;
            const TraceSurvey survey =
                m_surveyor.follow({.header = text(m_image.header),
                                   .dictionary = text(m_image.dictionary),
                                   .blocks = text(m_image.blocks).substr(isContinued ? size : 0),
                                   .start = isContinued ? std::string_view() : text(m_image.start)});
            found.bookmarks.append_range(survey.bookmarks);
            found.sites.append_range(survey.sites);
        }
    }
    [[nodiscard]] std::uint64_t blockBytes() { return m_mapping.header().blockLength; }

    TraceSurvey found;
    int restarts = 0;

  private:
    testing::Mapping m_mapping;
    TraceSurveyor m_surveyor{true};
    RankImage m_image;
    std::mt19937_64 m_random{1}; // NOLINT(bugprone-random-generator-seed)
    TimeNs m_now = 0;
};

/// Returns the first event after the last bookmark.
std::uint64_t expectAllSendsCounted(const std::vector<std::string>& bookmarks) {
    StartState start;
    for (const std::string& bookmark : bookmarks) {
        start = StartState::unpack(std::as_bytes(std::span(bookmark))).value();
        EXPECT_NE(start.position, 0U);
        EXPECT_EQ(start.counts.size(), 1U);
        EXPECT_EQ(start.counts.at(0).count, start.firstEvent / 2);
    }
    return start.firstEvent;
}

TEST(TraceSurveyor, BookmarksCountTheEarlierSendsAcrossTheEndOfTheRing) {
    constexpr std::uint64_t kRingBytes = 256 << 10;
    SurveyedRank rank(kRingBytes);
    std::uint64_t events = 0;
    for (; rank.blockBytes() < 3 * blockBytesFor(kRingBytes); events += 2) {
        rank.send(7);
        rank.pull();
    }
    EXPECT_EQ(rank.restarts, 0);
    EXPECT_GT(expectAllSendsCounted(rank.found.bookmarks), events - 2 * (1 << 16));
    EXPECT_TRUE(rank.found.sites.empty());
}

TEST(TraceSurveyor, BookmarksGoOnAfterOverwrittenBlocks) {
    constexpr std::uint64_t kRingBytes = 256 << 10;
    SurveyedRank rank(kRingBytes);
    std::uint64_t events = 0;
    for (; rank.blockBytes() < 2 * blockBytesFor(kRingBytes); events += 2) {
        rank.send(7);
    }
    rank.pull();
    EXPECT_EQ(rank.restarts, 1);
    EXPECT_GT(expectAllSendsCounted(rank.found.bookmarks), events - 2 * (1 << 16));
}

TEST(TraceSurveyor, ReportsOnceTheSitesThatTheDictionaryLacks) {
    SurveyedRank rank;
    for (std::int32_t tag = 0; tag < 100'000; ++tag) {
        rank.send(tag, tag == 60'000 || tag == 70'000 ? 0x2000 : 0x1000);
        if (tag % 25'000 == 24'999) {
            rank.pull();
        }
    }
    EXPECT_EQ(rank.found.sites, (std::vector<std::uint64_t>{0x1000, 0x2000}));
}

} // namespace
} // namespace stopline::trace
