#include "replay/model/recording/bookmarks.h"

#include "replay/model/recording/file_bytes.h"
#include "tracelib/reader/start_state.h"

#include <algorithm>

namespace stopline::replay {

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
    if (const auto start = trace::StartState::unpack(bytes); start && start->position != 0) {
        rank.image.start.assign(bytes.begin(), bytes.end());
        rank.image.blocksFrom = start->position;
        rank.pieces.erase(rank.pieces.begin(), rank.pieces.begin() + std::ptrdiff_t(mark->piecesBefore));
    }
    rank.bookmarks.clear();
}

} // namespace stopline::replay
