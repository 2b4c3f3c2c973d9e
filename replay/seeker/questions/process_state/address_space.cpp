#include "replay/seeker/questions/process_state/address_space.h"

#include "gdbmi/base/process/process_maps.h"
#include "replay/seeker/questions/process_state/loaded_files.h"
#include "tracelib/format/process_stat.h"
#include "tracelib/machine/checked_code.h"
#include "tracelib/machine/machine.h"

#include <algorithm>
#include <cstring>
#include <fcntl.h>
#include <unistd.h>
#include <unordered_set>

namespace stopline::verify {

namespace {

constexpr std::uint64_t kPage = machine::kSmallestPageBytes;
static_assert(kPage == machine::kLargestPageBytes, "the seeker knows only one size of pages");
// A chunk of malloc has two words before its block. The second one has its size and these flags.
constexpr std::uint64_t kChunkHeader = 16;
constexpr std::uint64_t kPreviousInUse = 1;
constexpr std::uint64_t kMappedChunk = 2;
constexpr std::uint64_t kChunkFlags = 7;
constexpr std::uint64_t kArenaHeapBytes = std::uint64_t{64} << 20; ///< also their alignment
// An arena has the heads of its fast bins, followed by the address of its last chunk.
constexpr std::uint64_t kFastBinsOffset = 16;
constexpr std::uint64_t kFastBins = 10;

Address startOfBreak(int pid) {
    return trace::statOfProcess(pid).numberOrZero(trace::StatField::HeapBegin);
}

/// MPI's heap and mappings, and those of the preloaded library.
bool isLibraryRange(Address address) {
    return (address >= machine::kReplayHeapBegin &&
            address < machine::kLiveHeapBegin + machine::kHeapBytes) ||
           (address >= machine::kMemoryAreaBegin && address < machine::kShadowBegin + machine::kShadowBytes);
}

/// When a heap grows in a forked process, the kernel lists the new part as a mapping of its own.
std::vector<process::Mapping> joinHeaps(const std::vector<process::Mapping>& mappings) {
    const auto mayBeHeap = [](const process::Mapping& one) {
        return one.writable && !one.shared && (one.path.empty() || one.path == "[heap]");
    };
    std::vector<process::Mapping> joined;
    for (const process::Mapping& one : mappings) {
        if (!joined.empty() && joined.back().end == one.begin && joined.back().path == one.path &&
            mayBeHeap(joined.back()) && mayBeHeap(one) &&
            (!one.path.empty() || joined.back().begin % kArenaHeapBytes == 0)) {
            joined.back().end = one.end;
        } else {
            joined.push_back(one);
        }
    }
    return joined;
}

const Range* rangeAt(const std::vector<Range>& ranges, Address address) {
    const auto found = std::ranges::upper_bound(ranges, address, {}, &Range::end);
    return found != ranges.end() && found->holds(address) ? &*found : nullptr;
}

/// Those of the arena whose heap ends with this chunk, or 0. The main arena lies in libc's data.
Address findFastBins(AddressSpace& space, Address lastChunk) {
    if (const process::Mapping* heap = space.mappingAt(lastChunk);
        heap != nullptr && heap->path != "[heap]") {
        return space.word(lastChunk - lastChunk % kArenaHeapBytes) + kFastBinsOffset;
    }
    for (const process::Mapping& one : space.mappings()) {
        const std::string name = fileNameOf(one.path);
        if (!one.writable || !(name.starts_with("libc.so") || name.starts_with("libc-2."))) {
            continue;
        }
        for (Address slot = one.begin; slot < one.end; slot += sizeof slot) {
            if (space.word(slot) == lastChunk) {
                return slot - kFastBins * sizeof slot;
            }
        }
    }
    return 0;
}

/// These chunks are free, although their flags say otherwise. Since glibc 2.32, a link is mixed with its
/// page.
std::unordered_set<Address> chunksInFastBins(AddressSpace& space, Address bins) {
    // The files of 2.34 and later have no number in their names.
    const bool mixes = std::ranges::none_of(space.mappings(), [](const process::Mapping& one) {
        const std::string name = fileNameOf(one.path);
        return name.starts_with("libc-2.") && name < "libc-2.32";
    });
    std::unordered_set<Address> chunks;
    for (std::uint64_t bin = 0; bins != 0 && bin < kFastBins; ++bin) {
        const auto fits = [&](Address chunk) {
            return chunk % 16 == 0 && (space.word(chunk + 8) & ~kChunkFlags) == (bin + 2) * kChunkHeader;
        };
        for (Address chunk = space.word(bins + bin * sizeof bins);
             fits(chunk) && chunks.insert(chunk).second;) {
            chunk = space.word(chunk + kChunkHeader) ^ (mixes ? (chunk + kChunkHeader) >> 12 : 0);
        }
    }
    return chunks;
}

} // namespace

void cutOut(std::vector<Range>& ranges, Range hole) {
    std::vector<Range> rest;
    for (const Range one : ranges) {
        for (const Range part : {Range{one.begin, std::min(one.end, hole.begin)},
                                 Range{std::max(one.begin, hole.end), one.end}}) {
            if (part.begin < part.end) {
                rest.push_back(part);
            }
        }
    }
    ranges = std::move(rest);
}

AddressSpace::AddressSpace(int pid)
    : m_memory(pid), m_pageMap(pid), m_mappings(joinHeaps(process::mapsOf(pid))), m_break(startOfBreak(pid)) {
    // PMIx maps these far from all else, and only in a live rank. Numbers near them are no pointers.
    std::erase_if(m_mappings, [](const process::Mapping& one) {
        return one.shared && one.path.find("/pmix-gds-shmem") != std::string::npos;
    });
    m_cacheKey = findCacheKey();
}

std::string AddressSpace::read(Address address, std::uint64_t size) {
    constexpr std::size_t kMostPages = 4096;
    if (address % kPage + size > kPage) {
        return readTouched({address, address + size});
    }
    if (m_pages.size() > kMostPages) {
        m_pages.clear();
    }
    const auto [page, isNew] = m_pages.try_emplace(address / kPage);
    if (isNew) {
        page->second = m_memory.read(address / kPage * kPage, kPage);
    }
    return page->second.empty() ? std::string() : page->second.substr(address % kPage, size);
}

std::vector<Range> AddressSpace::touchedParts(Range range) const {
    const process::Mapping* mapping = mappingAt(range.begin);
    if (range.size() <= kPage || mapping == nullptr || mapping->isFile() || mapping->shared ||
        range.end > mapping->end) {
        return {range};
    }
    const std::uint64_t first = range.begin / kPage;
    std::vector<process::PageState> entries((range.end - 1) / kPage - first + 1);
    if (!m_pageMap.read(range.begin, entries)) {
        return {range};
    }
    std::vector<Range> parts;
    for (std::size_t i = 0; i < entries.size(); ++i) {
        const Range page{std::max(range.begin, (first + i) * kPage),
                         std::min(range.end, (first + i + 1) * kPage)};
        if (!entries[i].isPresentOrSwapped()) {
            continue;
        }
        if (parts.empty() || parts.back().end != page.begin) {
            parts.push_back(page);
        }
        parts.back().end = page.end;
    }
    return parts;
}

/// Reading an untouched page would make it present.
std::string AddressSpace::readTouched(Range range) const {
    const std::vector<Range> parts = touchedParts(range);
    if (parts.size() == 1 && parts.front() == range) {
        return m_memory.read(range.begin, range.size());
    }
    std::string bytes(range.size(), '\0');
    for (const Range part : parts) {
        m_memory.read(part.begin, part.size()).copy(&bytes[part.begin - range.begin], part.size());
    }
    return bytes;
}

std::uint64_t AddressSpace::word(Address address) {
    std::uint64_t value = 0;
    read(address, sizeof value).copy(reinterpret_cast<char*>(&value), sizeof value);
    return value;
}

const process::Mapping* AddressSpace::mappingAt(Address address) const {
    const auto found = std::ranges::upper_bound(m_mappings, address, {}, &process::Mapping::end);
    return found != m_mappings.end() && found->begin <= address ? &*found : nullptr;
}

bool AddressSpace::looksLikePointer(std::uint64_t value) const {
    constexpr std::uint64_t kNear = std::uint64_t{1} << 32;
    if (value < 2 * kNear || value >> machine::kAddressBits != 0) {
        return false;
    }
    const auto found = std::ranges::upper_bound(m_mappings, value - kNear, {}, &process::Mapping::end);
    return found != m_mappings.end() && found->begin <= value + kNear;
}

/// The first block of the heap is the main thread's cache, which has counts and then the heads of its lists.
std::uint64_t AddressSpace::findCacheKey() {
    constexpr std::uint64_t kHeadBytes = 64 * sizeof(Address);
    const Address chunk = (m_break + 15) / 16 * 16;
    const std::uint64_t size = word(chunk + 8) & ~kChunkFlags;
    if (size != kChunkHeader + 64 + kHeadBytes && size != kChunkHeader + 128 + kHeadBytes) {
        return 0;
    }
    for (Address head = chunk + size - kHeadBytes; head < chunk + size; head += sizeof head) {
        if (word(head) != 0) {
            return word(word(head) + 8);
        }
    }
    return 0;
}

void AddressSpace::walkChunks(Range chunks, Blocks& found) {
    for (Address chunk = (chunks.begin + 15) / 16 * 16;;) {
        const std::uint64_t size = word(chunk + 8) & ~kChunkFlags;
        if (size < 2 * kChunkHeader || size % 16 != 0 || !chunks.holds(chunk + size + 8) ||
            chunk + size < chunk) {
            const auto freed = chunksInFastBins(*this, findFastBins(*this, chunk));
            std::erase_if(found.used,
                          [&](Range block) { return freed.contains(block.begin - kChunkHeader); });
            return; // the last one is the free rest
        }
        const bool cached = m_cacheKey != 0 && word(chunk + kChunkHeader + 8) == m_cacheKey;
        if ((word(chunk + size + 8) & kPreviousInUse) != 0 && !cached) {
            found.used.push_back({chunk + kChunkHeader, chunk + size + 8});
        }
        chunk += size;
    }
}

/// A heap of a thread's arena starts with the arena's address, the heap before it, and its size. The arena
/// itself follows in the first one.
std::optional<Range> AddressSpace::arenaChunks(Address heap, Address end) {
    constexpr std::uint64_t kArenaBytes = 2200;
    const Address arena = heap % kArenaHeapBytes == 0 ? word(heap) : 0;
    const std::uint64_t header = arena % kArenaHeapBytes;
    if (header != 32 && header != 48) {
        return std::nullopt;
    }
    const std::uint64_t size = word(heap + 16);
    return size % kPage == 0 && size != 0 && size <= end - heap
               ? std::optional(Range{heap + header + (arena == heap + header ? kArenaBytes : 0), heap + size})
               : std::nullopt;
}

/// Such a stack follows its guard page. libc keeps it when the thread has ended.
bool AddressSpace::isThreadStack(const process::Mapping& mapping) const {
    constexpr std::uint64_t kLargestGuard = 64 << 10;
    const process::Mapping* before = mappingAt(mapping.begin - 1);
    return before != nullptr && before->path.empty() && !before->writable &&
           before->end - before->begin <= kLargestGuard;
}

AddressSpace::Blocks AddressSpace::scan(const process::Mapping& mapping) {
    Blocks found;
    if (mapping.path == "[heap]") {
        walkChunks({std::max(mapping.begin, m_break), mapping.end}, found);
        return found;
    }
    constexpr std::uint64_t kStride = 64 * kPage;
    for (Address page = mapping.begin; page < mapping.end;) {
        const auto reserved = std::ranges::find_if(m_reserved, [page](Range one) { return one.holds(page); });
        const bool empty = page % kStride == 0 && isUntouched({page, page + kStride});
        const std::uint64_t header = mapping.isFile() || empty ? 0 : m_memory.word(page + 8);
        if (reserved != m_reserved.end()) {
            page = (reserved->end + kPage - 1) / kPage * kPage;
        } else if (header % kPage == kMappedChunk && header > kPage &&
                   header - kMappedChunk <= mapping.end - page && m_memory.word(page) == 0) {
            found.used.push_back({page + kChunkHeader, page + header - kMappedChunk});
            page += header - kMappedChunk;
        } else if (const auto chunks = arenaChunks(page, mapping.end)) {
            walkChunks(*chunks, found);
            page = std::min(mapping.end, page + kArenaHeapBytes);
        } else {
            if (found.other.empty() || found.other.back().end != page) {
                found.other.push_back({page, page});
            }
            found.other.back().end = page += empty ? kStride : kPage;
        }
    }
    if (isThreadStack(mapping) && !found.other.empty()) {
        found.other.erase(found.other.begin());
    }
    return found;
}

std::optional<Range> AddressSpace::blockAt(Address address) {
    const process::Mapping* mapping = isLibraryRange(address) ? nullptr : mappingAt(address);
    if (mapping == nullptr || !mapping->writable || mapping->shared || mapping->path == "[stack]" ||
        mapping->path.starts_with("/dev/")) {
        return std::nullopt;
    }
    auto blocks = m_blocks.find(mapping->begin);
    if (blocks == m_blocks.end()) {
        blocks = m_blocks.emplace(mapping->begin, scan(*mapping)).first;
    }
    if (const Range* block = rangeAt(blocks->second.used, address)) {
        return *block;
    }
    const Range* other = address % kPage == 0 ? rangeAt(blocks->second.other, address) : nullptr;
    return other != nullptr ? std::optional(Range{address, other->end}) : std::nullopt;
}

std::vector<Range> AddressSpace::blocks() {
    std::vector<Range> all;
    for (const process::Mapping& mapping : m_mappings) {
        std::ignore = blockAt(mapping.begin); // it scans the mapping if that can be a heap
        if (const auto found = m_blocks.find(mapping.begin); found != m_blocks.end()) {
            all.insert(all.end(), found->second.used.begin(), found->second.used.end());
        }
    }
    return all;
}

std::vector<Range> AddressSpace::unmanagedParts() {
    std::ignore = blocks(); // it scans the mappings
    std::vector<Range> parts;
    for (const auto& [begin, found] : m_blocks) {
        for (const Range range : found.other) {
            std::ranges::copy(touchedParts(range), std::back_inserter(parts));
        }
    }
    return parts;
}

} // namespace stopline::verify
