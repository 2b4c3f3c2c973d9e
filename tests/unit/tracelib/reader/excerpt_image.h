// Brings excerpts of a mapping into an image, as an agent and its link do.
#pragma once

#include "tests/unit/tracelib/format/image.h"
#include "tracelib/reader/trace_excerpter.h"

namespace stopline::trace::testing {

inline std::optional<TraceExcerpt> excerptOf(TraceExcerpter& excerpter, Mapping& mapping, std::uint64_t known,
                                             std::uint64_t most) {
    constexpr std::size_t kPieceBytes = 10'000; // Most pieces then end inside a block.
    constexpr std::size_t kMostBytes = std::size_t{32} << 20;
    const MappingHeader& header = mapping.header();
    const auto* base = reinterpret_cast<const char*>(mapping.bytes());
    const auto blocksFrom = [&](std::uint64_t position) {
        return copyBlocks(mapping.bytes(), blockBytesFor(header.blockBytes), header.fileBytes, position,
                          header.blockLength, kPieceBytes);
    };
    return excerpter.excerpt(
        {.header = header,
         .staging = {base + kStagingOffset + (header.stagingSequence & 1U) * kStagingBytes, kStagingBytes},
         .dictionary = {base + kDictionaryOffset, header.dictionaryLength},
         .blocksFrom = blocksFrom},
        known, most, kMostBytes);
}

struct ExcerptImage {
    RankImage image;
    std::uint64_t known = 0;

    void pull(TraceExcerpter& excerpter, Mapping& mapping, std::uint64_t most) {
        const TraceExcerpt excerpt = excerptOf(excerpter, mapping, known, most).value();
        known = excerpt.lastEvent;
        RankImage whole = mapping.image();
        image.header = std::move(whole.header);
        image.dictionary = std::move(whole.dictionary);
        image.comms = std::move(whole.comms);
        reinterpret_cast<MappingHeader*>(image.header.data())->stagedIds = 0;
        if (!excerpt.start.empty()) {
            StartState start = StartState::unpack(std::as_bytes(std::span(excerpt.start))).value();
            start.position = image.blocksFrom += image.blocks.size() + 1;
            image.start = start.packed();
            image.blocks.clear();
        }
        image.blocks.append_range(std::as_bytes(std::span(excerpt.blocks)));
    }
};

} // namespace stopline::trace::testing
