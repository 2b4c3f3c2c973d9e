#include "replay/model/recording/block_stream.h"

#include <cstring>

namespace stopline::replay {

BlockStream::BlockStream(FileBytes& file, std::span<const BlockPiece> pieces, trace::RankImage& image)
    : m_file(file), m_image(image) {
    if (image.header.size() < sizeof(trace::MappingHeader)) {
        return; // the reader reports this
    }
    m_pieces = pieces;
    if (!image.staging.empty()) {
        std::memcpy(&m_stagedIds, image.header.data() + offsetof(trace::MappingHeader, stagedIds),
                    sizeof m_stagedIds);
    }
    setStagedIds(atEnd() ? m_stagedIds : 0); // hidden until the blocks before them are there
}

void BlockStream::setStagedIds(std::uint32_t bytes) {
    std::memcpy(m_image.header.data() + offsetof(trace::MappingHeader, stagedIds), &bytes, sizeof bytes);
}

std::string BlockStream::advance(std::uint64_t consumed) {
    if (atEnd()) {
        return {};
    }
    const BlockPiece& piece = m_pieces.front();
    const std::string_view stored = m_file.at(piece.at, piece.storedBytes);
    std::string raw;
    if (stored.size() != piece.storedBytes || !unpackChunk(piece.codec, piece.rawBytes, stored, raw)) {
        return "it has changed while it was read";
    }
    trace::releaseBlocks(m_image, consumed);
    const auto bytes =
        std::as_bytes(std::span<const char>(piece.codec == 0 ? stored : std::string_view(raw)));
    m_image.blocks.insert(m_image.blocks.end(), bytes.begin(), bytes.end());
    m_pieces = m_pieces.subspan(1);
    if (atEnd()) {
        setStagedIds(m_stagedIds);
    }
    return {};
}

void dropUnusedStaging(trace::RankImage& image) {
    if (image.header.size() < sizeof(trace::MappingHeader)) {
        return;
    }
    const auto& header = *reinterpret_cast<const trace::MappingHeader*>(image.header.data());
    const std::ptrdiff_t front = header.stagedIds.load();
    const std::ptrdiff_t back = header.stagedTimes.load();
    if (front + back <= std::ssize(image.staging)) {
        image.staging.erase(image.staging.begin() + front, image.staging.end() - back);
        image.staging.shrink_to_fit();
    }
}

} // namespace stopline::replay
