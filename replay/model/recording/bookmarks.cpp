#include "replay/model/recording/bookmarks.h"

#include "replay/model/recording/file_bytes.h"
#include "tracelib/reader/history_advance.h"

#include <algorithm>
#include <memory>

namespace stopline::replay {

void BookmarkMaker::restart(const trace::RankImage& image) {
    *this = {};
    m_rest.start = image.start;
    m_rest.blocksFrom = std::max<std::uint64_t>(image.blocksFrom, 1);
}

std::string_view BookmarkMaker::follow(const trace::RankImage& image, std::string_view blocks,
                                       std::uint64_t nextEvent) {
    constexpr std::uint64_t kFewestEvents = 1 << 16;
    constexpr std::uint64_t kEventsPerByte = 16; // a large state would otherwise outweigh the trace
    if (m_stuck) {
        return {};
    }
    const auto bytes = std::as_bytes(std::span(blocks));
    m_rest.blocks.insert(m_rest.blocks.end(), bytes.begin(), bytes.end());
    if (nextEvent < m_markedEvent + std::max(kFewestEvents, kEventsPerByte * m_rest.start.size())) {
        return {};
    }
    m_markedEvent = nextEvent;
    m_rest.dictionary = image.dictionary;
    trace::HistoryAdvance::leaveOut(m_rest, 0);
    m_stuck = !m_rest.blocks.empty();
    m_rest.dictionary = std::vector<std::byte>();
    return {reinterpret_cast<const char*>(m_rest.start.data()), m_stuck ? 0 : m_rest.start.size()};
}

void skipToBookmark(const std::string& path, RecordedRank& rank, std::uint64_t event) {
    const auto mark = std::find_if(rank.bookmarks.rbegin(), rank.bookmarks.rend(),
                                   [event](const Bookmark& one) { return one.firstEvent <= event; });
    DiskBytes disk;
    if (mark == rank.bookmarks.rend() || mark->piecesBefore > rank.pieces.size() ||
        !disk.open(path).empty()) {
        return;
    }
    std::string raw(disk.at(mark->state.at, mark->state.storedBytes));
    if (mark->state.codec != 0 &&
        !unpackChunk(mark->state.codec, mark->state.rawBytes, std::string(raw), raw)) {
        return;
    }
    const auto bytes = std::as_bytes(std::span(raw));
    const auto start = std::make_unique<trace::HistoryStart>();
    if (trace::unpackStart(bytes, *start) && start->position != 0) {
        rank.image.start.assign(bytes.begin(), bytes.end());
        rank.image.blocksFrom = start->position;
        rank.pieces.erase(rank.pieces.begin(), rank.pieces.begin() + std::ptrdiff_t(mark->piecesBefore));
    }
    rank.bookmarks.clear();
}

} // namespace stopline::replay
