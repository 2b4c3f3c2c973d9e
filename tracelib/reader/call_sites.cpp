#include "tracelib/reader/call_sites.h"

#include "tracelib/format/trace/signatures.h"

#include <cstring>

namespace stopline::trace {

namespace {

/// Blocks that are decoded together when events themselves are looked at.
constexpr std::size_t kSliceBytes = 64 * 1024;

void takeSites(const RankReader& reader, std::set<std::uint64_t>& sites) {
    for (std::uint32_t i = 0; i < reader.detailsCount(); ++i) {
        sites.insert(reader.details(DetailsId{i}).site.value());
    }
}

/// Details that stand in the stream itself: the dictionary was full. Piece by piece, as nobody wants the
/// events.
void takeInlineSites(const RankImage& image, std::set<std::uint64_t>& sites) {
    RankImage part;
    part.header = image.header;
    part.dictionary = image.dictionary;
    std::size_t at = 0;
    while (at < image.blocks.size()) {
        std::size_t end = at;
        while (image.blocks.size() - end >= sizeof(BlockHeader) && end - at < kSliceBytes) {
            BlockHeader header{};
            std::memcpy(&header, image.blocks.data() + end, sizeof header);
            const std::size_t length =
                sizeof header + ((std::size_t{header.compressedBytes} + 7) & ~std::size_t{7});
            if (header.magic != kBlockMagic || length > image.blocks.size() - end) {
                break;
            }
            end += length;
        }
        if (end == at) {
            break;
        }
        part.blocks.assign(image.blocks.begin() + static_cast<std::ptrdiff_t>(at),
                           image.blocks.begin() + static_cast<std::ptrdiff_t>(end));
        RankReader reader;
        (void)reader.update(part); // what is damaged is told by whoever reads the events
        takeSites(reader, sites);
        at = end;
    }
    part.blocks.clear();
    part.staging = image.staging;
    RankReader reader;
    (void)reader.update(part);
    takeSites(reader, sites);
}

} // namespace

bool blocksMayNameSites(std::size_t dictionaryBytes) {
    // No entry is so short that there could be as many as are allowed in less.
    return dictionaryBytes > kDictionaryBytes / 2;
}

std::set<std::uint64_t> callSitesOf(const RankImage& image) {
    std::set<std::uint64_t> sites;
    std::span<const std::byte> rest(image.dictionary);
    std::size_t entries = 0;
    for (std::size_t used = 0; !rest.empty(); rest = rest.subspan(used), ++entries) {
        EventDetails details;
        if (!decodeDetails(rest, details, used) || used == 0) {
            break;
        }
        sites.insert(details.site.value());
    }
    constexpr std::size_t kNearlyFull = kDictionaryBytes - kDictionaryBytes / 8;
    if (image.dictionary.size() > kNearlyFull || entries + 1 >= SignatureMemory::kMaxSignatures ||
        !rest.empty()) {
        takeInlineSites(image, sites);
    }
    sites.erase(0);
    return sites;
}

} // namespace stopline::trace
