#include "replay/model/recording/kept_trace.h"

#include "replay/model/recording/block_stream.h"
#include "replay/model/recording/bookmarks.h"
#include "tracelib/reader/event_count.h"
#include "tracelib/reader/trace_excerpter.h"

#include <ranges>
#include <utility>

namespace stopline::replay {

namespace {

std::string_view textOfPart(const std::vector<std::byte>& part) {
    return {reinterpret_cast<const char*>(part.data()), part.size()};
}

trace::MappingHeader& headerOfImage(trace::RankImage& image) {
    return *reinterpret_cast<trace::MappingHeader*>(image.header.data());
}

/// Returns false if the excerpt has no sound start.
bool replaceBlocks(trace::RankImage& image, const trace::TraceExcerpt& excerpt) {
    std::optional<trace::StartState> start =
        trace::StartState::unpack(std::as_bytes(std::span(excerpt.start)));
    if (!start) {
        return false;
    }
    start->position = image.blocksFrom = 1; // Any position but 0 says that the start counts.
    image.start = start->packed();
    image.blocks = std::ranges::to<std::vector>(std::as_bytes(std::span(excerpt.blocks)));
    image.staging = std::vector<std::byte>();
    headerOfImage(image).stagedIds = 0;
    headerOfImage(image).stagedTimes = 0;
    return true;
}

} // namespace

KeptTrace::KeptTrace(trace::RankImage image) {
    m_rank.image = std::move(image);
    dropUnusedStaging(m_rank.image);
}

KeptTrace::KeptTrace(RecordedRank& rank, std::shared_ptr<DiskBytes> file, std::uint64_t share)
    : m_file(std::move(file)), m_modifiedAt(m_file->modifiedAt()), m_share(share) {
    m_rank.image = std::exchange(rank.image, {});
    m_rank.pieces = std::exchange(rank.pieces, {});
    m_rank.bookmarks = std::exchange(rank.bookmarks, {});
    dropUnusedStaging(m_rank.image);
}

std::uint64_t KeptTrace::firstEvent() const {
    const std::optional<trace::StartState> start = trace::StartState::unpack(m_rank.image.start);
    return m_rank.image.blocksFrom != 0 && start ? start->firstEvent : 1;
}

std::uint64_t KeptTrace::lastEvent() const {
    return trace::eventCountOf(m_rank.image);
}

KeptTrace::Events KeptTrace::unlessChanged(trace::RankImage image, const std::string& error) const {
    // The file stays open, so that only a write in place can change it.
    if (m_file != nullptr && m_file->modifiedAt() != m_modifiedAt) {
        return std::unexpected("the file has changed since it was opened");
    }
    return error.empty() ? Events(std::move(image)) : std::unexpected(error);
}

KeptTrace::Events KeptTrace::all() const {
    RecordedRank rank = m_rank;
    const std::string error = m_file != nullptr ? readLatestBlocks(*m_file, rank, m_share) : std::string();
    return unlessChanged(std::move(rank.image), error);
}

KeptTrace::Events KeptTrace::last(std::uint64_t count, const std::function<bool()>& isCancelled) const {
    if (lastEvent() <= count) {
        return all();
    }
    RecordedRank rank = m_rank;
    MemoryBytes noFile({});
    FileBytes& file = m_file != nullptr ? static_cast<FileBytes&>(*m_file) : noFile;
    skipToBookmark(file, rank, lastEvent() - count);
    trace::RankImage& image = rank.image;
    // The header has the position in the rank's ring, whose gaps are not kept.
    const std::uint64_t begin = image.blocksFrom;
    std::uint64_t end = begin + image.blocks.size();
    for (const BlockPiece& piece : rank.pieces) {
        end += piece.rawBytes;
    }
    headerOfImage(image).blockLength = end;

    BlockStream stream(file, rank.pieces, image);
    std::string error;
    const auto blocksFrom = [&](std::uint64_t position) {
        constexpr std::size_t kBytesAtOnce = std::size_t{256} << 10U;
        const std::uint64_t from = std::max(position, begin);
        if (isCancelled()) {
            error = "cancelled";
        } else if (from == image.blocksFrom + image.blocks.size()) {
            error = stream.advance(from);
        }
        const std::size_t bytes = error.empty() ? kBytesAtOnce : 0;
        return trace::CopiedBlocks{
            .from = from,
            .blocks = std::string(textOfPart(image.blocks).substr(from - image.blocksFrom, bytes)),
            .start = std::string(position < begin ? textOfPart(image.start) : std::string_view())};
    };
    const std::optional<trace::TraceExcerpt> excerpt =
        trace::TraceExcerpter().excerpt({.header = headerOfImage(image),
                                         .staging = textOfPart(image.staging),
                                         .dictionary = textOfPart(image.dictionary),
                                         .blocksFrom = blocksFrom},
                                        0, count, SIZE_MAX);
    if (error.empty() && (!excerpt || excerpt->lastEvent != lastEvent() || !replaceBlocks(image, *excerpt))) {
        return all();
    }
    return unlessChanged(std::move(image), error);
}

} // namespace stopline::replay
