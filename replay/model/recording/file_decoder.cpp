#include "replay/model/recording/file_decoder.h"

#include "replay/model/recording/block_stream.h"

#include <algorithm>
#include <future>
#include <limits>
#include <queue>

namespace stopline::replay {

namespace {

constexpr TimeNs kFirstTurn = -1;

/// A block that has been decoded and is not in the timeline yet.
struct DecodedBlock {
    std::size_t rank = 0;
    bool more = false;
    TimeNs until = 0;
};

} // namespace

FileDecoder::FileDecoder(const std::string& path, RecordingFile& file)
    : m_file(file), m_errors(file.ranks.size()) {
    // A pipe has left no pieces, and cannot be opened twice.
    if (std::ranges::any_of(file.ranks, [](const RecordedRank& rank) { return !rank.pieces.empty(); })) {
        (void)m_disk.open(path); // BlockStream reports a file that has gone
    }
}

std::unique_ptr<Recording> FileDecoder::emptyRecording() const {
    const JobTable jobs = m_file.jobs();
    auto recording = std::make_unique<Recording>(jobs.all().empty() ? 0 : jobs.all().front().size);
    recording->addJobs(jobs);
    recording->beginExecution();
    return recording;
}

std::unique_ptr<Recording> FileDecoder::decodeStart(std::size_t events) {
    const std::unique_ptr<Recording> recording = emptyRecording();
    const Timeline& timeline = recording->timeline();
    std::vector<RankId> continuing;
    for (std::size_t i = 0; i < m_file.ranks.size(); ++i) {
        const RankId rank(static_cast<std::int32_t>(i));
        trace::RankImage image = m_file.ranks[i].image;
        BlockStream stream(m_disk, m_file.ranks[i].pieces, image);
        if (image.blocksFrom != 0 || !stream.advance(0).empty()) {
            return nullptr;
        }
        if (!recording->feedStart(rank, image, events / m_file.ranks.size() + 1) || !stream.atEnd()) {
            continuing.push_back(rank);
        }
    }
    TimeNs until = std::numeric_limits<TimeNs>::max();
    for (const RankId rank : continuing) {
        until = std::min(until, timeline.axisTime(rank, timeline.lastEvent(rank)));
    }
    std::vector<EventIndex> cut;
    for (std::int32_t i = 0; i < timeline.rankCount(); ++i) {
        std::uint64_t last = timeline.lastEvent(RankId(i)).value();
        while (last != 0 && timeline.axisTime(RankId(i), EventIndex(last)) >= until) {
            --last;
        }
        cut.emplace_back(last);
    }
    return recording->upTo(cut, {});
}

std::unique_ptr<Recording> FileDecoder::decodeAll(const Progress& progress, std::uint64_t mostBytes) {
    std::unique_ptr<Recording> recording = emptyRecording();
    recording->setMostBytes(mostBytes);
    recording->setPartial(m_isPartial);
    // The rank that is furthest behind in time gets its next block, so that both halves of a message arrive
    // before its page is compressed.
    using Turn = std::pair<TimeNs, std::size_t>;
    std::priority_queue<Turn, std::vector<Turn>, std::greater<>> due;
    std::vector<BlockStream> streams;
    for (RecordedRank& rank : m_file.ranks) {
        if (!rank.image.header.empty()) {
            due.emplace(kFirstTurn, streams.size());
        }
        streams.emplace_back(m_disk, rank.pieces, rank.image);
    }
    const auto readBlock = [&](std::size_t index) {
        const RankId rank(static_cast<std::int32_t>(index));
        const std::string unread =
            recording->behind(rank) ? "" : streams[index].advance(recording->blocksRead(rank));
        m_errors[index] = unread.empty() ? recording->read(rank, m_file.ranks[index].image, 1)
                                         : QString::fromStdString(unread);
        return DecodedBlock{index, unread.empty() && (recording->behind(rank) || !streams[index].atEnd()),
                            recording->readUntil(rank)};
    };
    const auto nextRank = [&due] {
        const std::size_t index = due.top().second;
        due.pop();
        return index;
    };
    std::uint64_t decoded = 0;
    std::future<DecodedBlock> ahead;
    while (ahead.valid() || !due.empty()) {
        if (!progress(decoded)) {
            return nullptr;
        }
        const DecodedBlock read = ahead.valid() ? ahead.get() : readBlock(nextRank());
        // Only a rank's first read changes the timeline, so a later one can overlap another rank's matching.
        if (!due.empty() && due.top().first != kFirstTurn && due.top().first <= read.until) {
            ahead = std::async(readBlock, nextRank());
        }
        const RankId rank(static_cast<std::int32_t>(read.rank));
        decoded -= recording->timeline().lastEvent(rank).value();
        (void)recording->take(rank, std::chrono::hours(24)); // a first execution differs from nothing
        decoded += recording->timeline().lastEvent(rank).value();
        if (mostBytes != 0 && recording->startDue()) {
            ahead.valid() ? ahead.wait() : void();
            recording->startAnew();
            m_trimmed = true;
        }
        if (read.more) {
            due.emplace(read.until, read.rank);
        }
    }
    return recording;
}

} // namespace stopline::replay
