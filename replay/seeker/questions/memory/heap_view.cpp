#include "replay/seeker/questions/memory/heap_view.h"

#include <algorithm>
#include <utility>

namespace stopline::memory {

using trace::kGranule;
using trace::Shadow;
using trace::shadowOf;

namespace {

constexpr std::uint64_t kShadowPiece = 16 << 10;
constexpr Address kSites = machine::kMemoryAreaBegin + offsetof(trace::MemoryArea, sites);

} // namespace

void HeapView::guardOldBlocks(int pid) {
    m_oldBlocks = verify::AddressSpace(pid).blocks();
    Address begin = 0;
    std::string marks; // neighbours share one write
    const auto mark = [&](Address shadow) {
        if (shadow - begin > kShadowPiece) {
            std::ignore = m_memory.write(std::exchange(begin, shadow), std::exchange(marks, {}));
        }
        marks.resize(shadow - begin + 1);
        marks.back() = char(Shadow::ChunkHeader);
    };
    for (const verify::Range block : m_oldBlocks) {
        mark(shadowOf(block.begin) - 1);
        if (block.end % (2 * kGranule) != 0) { // a mapped chunk has no neighbour
            mark(shadowOf(block.end));
        }
    }
    std::ignore = m_memory.write(begin, marks);
}

Shadow HeapView::shadowAt(Address address) const {
    return readValue<Shadow>(m_memory, shadowOf(address));
}

std::optional<Address> HeapView::firstBadByte(Address address, std::uint64_t bytes) const {
    const Address end = address + std::min(bytes, std::uint64_t{1} << 36);
    for (Address granule = address / kGranule * kGranule; granule < end;) {
        const std::string shadow = m_memory.read(
            shadowOf(granule), std::min(kShadowPiece, (end - granule + kGranule - 1) / kGranule));
        if (const std::size_t at = shadow.find_first_not_of('\0'); at != std::string::npos) {
            const std::uint64_t valid = std::uint8_t(shadow[at]) < kGranule ? std::uint8_t(shadow[at]) : 0;
            const Address bad = std::max(address, granule + at * kGranule + valid);
            return bad < end ? std::optional(bad) : std::nullopt;
        }
        granule = shadow.empty() ? end : granule + shadow.size() * kGranule;
    }
    return std::nullopt;
}

std::optional<HeapBlock> HeapView::blockStartingAt(Address begin) const {
    const auto header = readValue<trace::HeapHeader>(m_memory, begin - sizeof(trace::HeapHeader));
    return header.seal == header.expectedSeal()
               ? std::optional(HeapBlock{{begin, begin + header.bytes}, header.allocation, header.release})
               : std::nullopt;
}

std::optional<HeapBlock> HeapView::blockBefore(Address address, std::uint64_t reach) const {
    const Address lowest = (address - std::min(address, reach)) / kGranule;
    for (Address end = address / kGranule; end > lowest;) {
        const Address begin = end - std::min(kShadowPiece, end - lowest);
        const std::size_t at =
            m_memory.read(shadowOf(begin * kGranule), end - begin).rfind(char(Shadow::BeforeBlock));
        if (at != std::string::npos) {
            return blockStartingAt((begin + at + 1) * kGranule);
        }
        end = begin;
    }
    return std::nullopt;
}

std::optional<HeapBlock> HeapView::blockHolding(Address address) const {
    constexpr std::uint64_t kReach = std::uint64_t{128} << 20;
    std::optional<HeapBlock> block = blockBefore(address, kReach);
    std::uint64_t largest = 0;
    for (std::uint32_t index = 1; !block && site(index).key != 0; ++index) {
        largest = std::max(largest, site(index).bytes);
    }
    block = largest > kReach ? blockBefore(address, largest + kGranule) : block;
    return block && block->range.holds(address) ? block : std::nullopt;
}

std::optional<HeapBlock> HeapView::blockNear(Address bad) const {
    constexpr std::uint64_t kLargestBlock = std::uint64_t{1} << 36;
    if (shadowAt(bad) == Shadow::ChunkHeader) {
        const auto block =
            std::ranges::lower_bound(m_oldBlocks, bad / kGranule * kGranule, {}, &verify::Range::end);
        return block != m_oldBlocks.end() ? std::optional(HeapBlock{*block}) : std::nullopt;
    }
    if (shadowAt(bad) != Shadow::BeforeBlock) {
        return blockBefore(bad, kLargestBlock);
    }
    const char before = char(Shadow::BeforeBlock);
    const Address granule = bad / kGranule * kGranule;
    const std::optional<HeapBlock> next = blockStartingAt(
        granule + m_memory.read(shadowOf(bad), kShadowPiece).find_first_not_of(before) * kGranule);
    // An overrun can also have passed the red zone of the block before, and the allocator's header.
    const std::string earlier = m_memory.read(shadowOf(bad) - kShadowPiece, kShadowPiece);
    const Address neighbour = granule - (kShadowPiece - earlier.find_last_not_of(before) + 2) * kGranule;
    const std::optional<HeapBlock> previous =
        shadowAt(neighbour) == Shadow::AfterBlock ? blockBefore(neighbour, kLargestBlock) : std::nullopt;
    return previous && (!next || bad - previous->range.end < next->range.begin - bad) ? previous : next;
}

verify::Range HeapView::blockInChunk(verify::Range chunk) const {
    constexpr std::uint64_t kLongestZone = 2048;
    const std::size_t zone =
        m_memory.read(shadowOf(chunk.begin), kLongestZone).find_first_not_of(char(Shadow::BeforeBlock));
    return blockStartingAt(chunk.begin + zone * kGranule).value_or(HeapBlock{chunk}).range;
}

trace::HeapSite HeapView::site(std::uint32_t index) const {
    return index < trace::MemoryArea::kMostSites
               ? readValue<trace::HeapSite>(m_memory, kSites + index * sizeof(trace::HeapSite))
               : trace::HeapSite{};
}

std::vector<trace::HeapSite> HeapView::sites(std::uint64_t count) const {
    std::vector<trace::HeapSite> all(std::min<std::uint64_t>(count, trace::MemoryArea::kMostSites));
    const std::size_t bytes = all.size() * sizeof(trace::HeapSite);
    m_memory.read(kSites, bytes).copy(reinterpret_cast<char*>(all.data()), bytes);
    return all;
}

} // namespace stopline::memory
