#include "replay/agent/history/piece_file.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/protocol/history/history_error.h"
#include "replay/protocol/positional.h"

#include <algorithm>
#include <fcntl.h>
#include <unistd.h>

namespace stopline::agent {

using history::Reservation;

PieceFile::PieceFile(const history::RankSettings& settings, std::uint64_t set, Sizes sizes)
    : m_folder(settings.folder),
      m_rank(settings.rank), m_states{.set = set, .host = settings.host, .kind = history::FileKind::States},
      m_sharedLimit(sizes.sharedBytes) {
    const history::SetFile images{.set = set, .host = settings.host, .kind = history::FileKind::Images};
    m_path = m_folder.pathOf(images);
    m_file = m_folder.openToWrite(images);
    m_privateRoom = reserve(sizes.privateBytes);
}

/// The order of the records in the file of states decides, so the ranks need no lock.
ImageRange PieceFile::reserve(std::uint64_t bytes) {
    m_folder.append(m_states, history::RecordKind::Reservation, Reservation::kRecordRank,
                    positional::encode(Reservation{.rank = m_rank, .bytes = bytes}), false);
    bool isFound = false;
    const auto take = [&](history::RecordKind, std::int32_t, std::string_view payload) {
        const std::optional<Reservation> found = positional::decode<Reservation>(payload);
        m_reservedBytes += found ? found->bytes : 0;
        isFound = found && found->rank == m_rank;
        return !isFound;
    };
    m_readOffset = m_folder.read(m_states, Reservation::kRecordRank, take, m_readOffset);
    if (!isFound) {
        throw history::HistoryError(m_folder.pathOf(m_states) + " is missing or damaged");
    }
    return {.begin = m_reservedBytes - bytes, .end = m_reservedBytes};
}

ImageRange PieceFile::addPrivate(std::string_view bytes) {
    return write(bytes, m_privateRoom);
}

/// The reservations double, so they are few, and a rank that writes only some pieces leaves a small hole.
ImageRange PieceFile::addShared(std::string_view bytes) {
    constexpr std::uint64_t kLargestReservation = std::uint64_t{64} << 20;
    if (m_sharedRoom.bytes() < bytes.size()) {
        const std::uint64_t rest = m_sharedLimit - std::min(m_sharedLimit, m_sharedBytes);
        const std::uint64_t pieces = std::min({m_sharedBytes, rest, kLargestReservation}) / bytes.size();
        m_sharedRoom = reserve(std::max<std::uint64_t>(pieces, 1) * bytes.size());
    }
    m_sharedBytes += bytes.size();
    return write(bytes, m_sharedRoom);
}

ImageRange PieceFile::write(std::string_view bytes, ImageRange& room) {
    constexpr std::size_t kCachedPieces = 16;
    STOPLINE_ASSERT(bytes.size() <= room.bytes(), "a rank writes only where it has reserved");
    const ImageRange piece{.begin = room.begin, .end = room.begin + bytes.size()};
    room.begin = piece.end;
    history::writeWholeAt(m_file.get(), bytes, piece.begin, m_path);
    m_pieces.push_back(piece);
    ::sync_file_range(m_file.get(), off_t(piece.begin), std::ssize(bytes), SYNC_FILE_RANGE_WRITE);
    if (m_pieces.size() > m_evicted + kCachedPieces) {
        evictNext();
    }
    return piece;
}

void PieceFile::finish() {
    while (m_evicted < m_pieces.size()) {
        evictNext();
    }
    if (::close(::dup(m_file.get())) != 0) { // NFS reports a full disk only then.
        throw history::HistoryError::ofSystem(m_path + " cannot be written");
    }
}

void PieceFile::evictNext() {
    const ImageRange piece = m_pieces[m_evicted++];
    if (::sync_file_range(m_file.get(), off_t(piece.begin), off_t(piece.bytes()),
                          SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER) !=
            0 &&
        (errno == EIO || errno == ENOSPC || errno == EDQUOT)) {
        throw history::HistoryError::ofSystem(m_path + " cannot be written");
    }
    ::posix_fadvise(m_file.get(), off_t(piece.begin), off_t(piece.bytes()), POSIX_FADV_DONTNEED);
}

} // namespace stopline::agent
