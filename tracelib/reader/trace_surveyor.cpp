#include "tracelib/reader/trace_surveyor.h"

#include "tracelib/reader/call_sites.h"
#include "tracelib/reader/history_advance.h"

#include <cstring>
#include <ranges>

namespace stopline::trace {

namespace {

std::vector<std::byte> copyOfBytes(std::string_view text) {
    return std::ranges::to<std::vector>(std::as_bytes(std::span(text)));
}

} // namespace

TraceSurvey TraceSurveyor::follow(const Piece& piece) {
    constexpr std::size_t kBytesBetweenBookmarks = 1 << 20;
    if (!piece.start.empty()) {
        m_cutBlock.clear();
        m_unmarked = {};
        m_unmarked.start = copyOfBytes(piece.start);
        m_unmarked.blocksFrom = 1; // Any position but 0 says that the start counts.
        m_markedEvent = 0;
        m_isStateLost = false;
    }
    m_cutBlock.append_range(std::as_bytes(std::span(piece.blocks)));
    TraceSurvey survey;
    std::vector<std::byte> whole;
    const auto surveyWhole = [&] {
        findSites(piece, whole, survey);
        placeBookmark(piece, whole, survey);
        whole.clear();
    };
    std::span<const std::byte> rest(m_cutBlock);
    while (rest.size() >= sizeof(BlockHeader)) {
        if (const std::uint64_t gap = gapAt(rest.data(), rest.size()); gap != 0) {
            rest = rest.subspan(gap);
            continue;
        }
        BlockHeader header{};
        std::memcpy(&header, rest.data(), sizeof header);
        const std::size_t length =
            sizeof header + ((std::size_t{header.compressedBytes} + 7) & ~std::size_t{7});
        if (header.magic != kBlockMagic || length > rest.size()) {
            break;
        }
        whole.append_range(rest.first(length));
        rest = rest.subspan(length);
        m_nextEvent = header.firstEvent + header.eventCount;
        if (whole.size() >= kBytesBetweenBookmarks) {
            surveyWhole();
        }
    }
    if (!whole.empty()) {
        surveyWhole();
    }
    // After a damaged block, the rest would pile up here.
    constexpr std::size_t kLongestBlock = 1 << 20;
    m_isStateLost = m_isStateLost || rest.size() > kLongestBlock;
    m_cutBlock = std::ranges::to<std::vector>(rest.first(rest.size() > kLongestBlock ? 0 : rest.size()));
    return survey;
}

void TraceSurveyor::findSites(const Piece& piece, std::span<const std::byte> blocks, TraceSurvey& survey) {
    if (!blocksMayNameSites(piece.dictionary.size())) {
        return;
    }
    RankImage image;
    image.header = copyOfBytes(piece.header);
    image.dictionary = copyOfBytes(piece.dictionary);
    image.blocks.assign_range(blocks);
    for (const std::uint64_t site : callSitesOf(image)) {
        if (m_sites.insert(site).second) {
            survey.sites.push_back(site);
        }
    }
}

void TraceSurveyor::placeBookmark(const Piece& piece, std::span<const std::byte> blocks,
                                  TraceSurvey& survey) {
    constexpr std::uint64_t kFewestEvents = 1 << 16;
    constexpr std::uint64_t kEventsPerByte = 16; // A large state would otherwise outweigh the trace.
    if (!m_makesBookmarks || m_isStateLost) {
        return;
    }
    m_unmarked.blocks.append_range(blocks);
    if (m_nextEvent < m_markedEvent + std::max(kFewestEvents, kEventsPerByte * m_unmarked.start.size())) {
        return;
    }
    m_markedEvent = m_nextEvent;
    m_unmarked.dictionary = copyOfBytes(piece.dictionary);
    HistoryAdvance::leaveOut(m_unmarked, 0);
    m_isStateLost = !m_unmarked.blocks.empty();
    m_unmarked.dictionary = std::vector<std::byte>();
    m_unmarked.blocks = std::vector<std::byte>();
    if (!m_isStateLost) {
        survey.bookmarks.emplace_back(reinterpret_cast<const char*>(m_unmarked.start.data()),
                                      m_unmarked.start.size());
    }
}

} // namespace stopline::trace
