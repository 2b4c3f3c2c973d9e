#include "replay/model/recording/bookmarks.h"

#include "replay/model/recording/block_stream.h"
#include "tracelib/reader/event_count.h"
#include "tracelib/reader/history_advance.h"
#include "tracelib/reader/start_state.h"

#include <algorithm>

namespace stopline::replay {

void skipToBookmark(FileBytes& file, RecordedRank& rank, std::uint64_t event) {
    const auto mark = std::find_if(rank.bookmarks.rbegin(), rank.bookmarks.rend(),
                                   [event](const Bookmark& one) { return one.firstEvent <= event; });
    if (mark == rank.bookmarks.rend() || mark->piecesBefore > rank.pieces.size()) {
        return;
    }
    std::string raw(file.at(mark->state.at, mark->state.storedBytes));
    if (mark->state.codec != 0 &&
        !unpackChunk(mark->state.codec, mark->state.rawBytes, std::string(raw), raw)) {
        return;
    }
    const auto bytes = std::as_bytes(std::span(raw));
    if (const auto start = trace::StartState::unpack(bytes); start && start->position != 0) {
        rank.image.start.assign(bytes.begin(), bytes.end());
        rank.image.blocksFrom = start->position;
        rank.pieces.erase(rank.pieces.begin(), rank.pieces.begin() + std::ptrdiff_t(mark->piecesBefore));
    }
    rank.bookmarks.clear();
}

std::string readLatestBlocks(FileBytes& file, RecordedRank& rank, std::uint64_t most) {
    constexpr std::size_t kFewestBytesToTrim = std::size_t{4} << 20U;
    trace::RankImage& image = rank.image;
    const std::uint64_t events = trace::eventCountOf(image);
    const bool hasMore = events > most;
    if (hasMore) {
        skipToBookmark(file, rank, events - most);
    }
    std::string error;
    std::size_t limit = kFewestBytesToTrim;
    for (BlockStream stream(file, rank.pieces, image); error.empty() && !stream.atEnd();) {
        error = stream.advance(0);
        if (hasMore && image.blocks.size() > limit) {
            trace::HistoryAdvance::leaveOut(image, most);
            limit = std::max(kFewestBytesToTrim, 2 * image.blocks.size());
        }
    }
    rank.pieces.clear();
    if (hasMore) {
        trace::HistoryAdvance::leaveOut(image, most);
    }
    return error;
}

} // namespace stopline::replay
