#include "replay/seeker/questions/experiment/written_type.h"

#include "replay/seeker/questions/experiment/file_writers.h"
#include "replay/seeker/questions/process_state/memory_names.h"

#include <algorithm>

namespace stopline::experiment {

namespace {

struct ByteMatch {
    std::uint64_t offset = 0; ///< of the spot's byte in the buffer
    std::uint64_t bytes = 0;
};

/// The longest stretch of the spot's bytes that includes the byte in question.
ByteMatch longestMatch(std::string_view buffer, const data_files::RawSpot& spot) {
    const std::uint64_t allBytes = spot.before.size() + spot.rest.size();
    ByteMatch best;
    for (std::size_t at = buffer.find(spot.rest.front());
         at != std::string_view::npos && best.bytes < allBytes; at = buffer.find(spot.rest.front(), at + 1)) {
        const std::string_view head = buffer.substr(0, at);
        const auto before =
            std::mismatch(spot.before.rbegin(), spot.before.rend(), head.rbegin(), head.rend()).first -
            spot.before.rbegin();
        const auto after = std::ranges::mismatch(spot.rest, buffer.substr(at)).in1 - spot.rest.begin();
        if (const auto bytes = std::uint64_t(before + after); bytes > best.bytes) {
            best = {.offset = at, .bytes = bytes};
        }
    }
    return best;
}

ByteMatch longestMatch(const FileWrite& write, seek::Probe& probe, const data_files::RawSpot& spot) {
    constexpr std::uint64_t kPieceBytes = 1 << 20;
    constexpr std::uint64_t kRoomForGhosts = 4;
    const std::uint64_t allBytes = spot.before.size() + spot.rest.size();
    const std::uint64_t size = write.bytes.value_or(spot.fileBytes * kRoomForGhosts);
    ByteMatch best;
    for (std::uint64_t at = 0; at < size && best.bytes < allBytes; at += kPieceBytes) {
        const std::string piece =
            probe.memory().read(write.buffer + at, std::min(size - at, kPieceBytes + allBytes));
        if (const ByteMatch own = longestMatch(piece, spot); own.bytes > best.bytes) {
            best = {.offset = at + own.offset, .bytes = own.bytes};
        }
        if (piece.size() < kPieceBytes) {
            break;
        }
    }
    // A few bytes of a larger buffer match by chance.
    const std::uint64_t fewest = std::clamp<std::uint64_t>(size, sizeof(float), sizeof(double));
    return best.bytes >= std::min(fewest, allBytes) ? best : ByteMatch();
}

} // namespace

WrittenType findWrittenType(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                            const WrittenBytes& request) {
    const data_files::RawSpot& spot = request.spot;
    WrittenType found;
    seek::Mark moment;
    seek::Address address = 0;
    const auto examine = [&](const FileWrite& write, const seek::Hit& hit, seek::Probe& probe) {
        // A library that passes a number of bytes flushes a buffer of its own, which has no type.
        if (write.isIndirect && write.bytes) {
            return true;
        }
        if (const ByteMatch match = longestMatch(write, probe, spot); match.bytes > found.matchingBytes) {
            found.matchingBytes = match.bytes;
            moment = hit.position.at;
            address = write.buffer + match.offset;
        }
        return found.matchingBytes < spot.before.size() + spot.rest.size();
    };
    if (!spot.rest.empty()) {
        forEachFileWrite(inquiry, search, request.endEvent, examine);
    }
    if (found.matchingBytes == 0) {
        return found;
    }
    const auto probe = search.replays().reach(moment);
    const int pid = probe->tracee().pid();
    const verify::Range block = verify::AddressSpace(pid).blockAt(address).value_or(verify::Range());
    const verify::Range real =
        verify::nameMemory(pid, probe->registers().inDwarfOrder(), address, block, inquiry.tick).real;
    if (real.holds(address)) {
        using enum data_files::Element::Type;
        found.type = real.size() == sizeof(float) ? Float : Double;
        found.offsetInNumber = address - real.begin;
    }
    return found;
}

} // namespace stopline::experiment
