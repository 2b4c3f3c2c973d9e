#include "tracelib/reader/block_writer.h"

#include <zlib.h>

#include <array>

namespace stopline::trace {

namespace {

void appendStreamNumber(std::string& stream, std::uint64_t value) {
    constexpr std::size_t kLongestVarint = 10;
    std::array<std::byte, kLongestVarint> bytes{};
    ByteWriter out(bytes.data(), bytes.size());
    out.varint(value);
    stream.append(reinterpret_cast<const char*>(bytes.data()), out.used());
}

} // namespace

TimeNs EncodedEvent::delay() const {
    return stream.code == kExactTime ? TimeNs(stream.exact << kExactShift) : kDeltaOfCode[stream.code];
}

std::string blockOfEvents(std::span<const EncodedEvent> events, std::uint64_t firstEvent, TimeNs startTime) {
    // Every event counts as a miss, so the writer needs no predictor.
    const std::string tokens(events.size(), char(kMissedId | kMissedTime));
    std::string ids;
    std::string times;
    IdCodes codes;
    for (const EncodedEvent& event : events) {
        appendStreamNumber(ids, codes.codeOf(event.stream.id));
        if (event.stream.id == 0) {
            ids.append(reinterpret_cast<const char*>(event.details.data()), event.details.size());
        }
        if (event.endsPoll) {
            appendStreamNumber(ids, event.pollFailures);
        }
        times.push_back(char(event.stream.code));
        if (event.stream.code == kExactTime) {
            appendStreamNumber(times, event.stream.exact);
        }
    }
    const std::string streams = tokens + ids + times;
    BlockHeader header{.magic = kBlockMagic,
                       .codec = 0,
                       .firstEvent = firstEvent,
                       .startTime = startTime,
                       .eventCount = std::uint32_t(events.size()),
                       .tokenBytes = std::uint32_t(tokens.size()),
                       .idBytes = std::uint32_t(ids.size()),
                       .timeBytes = std::uint32_t(times.size()),
                       .compressedBytes = std::uint32_t(streams.size()),
                       .checksum = 0};
    const uLong ofHeader = adler32(1, reinterpret_cast<const Bytef*>(&header), sizeof header);
    header.checksum = std::uint32_t(
        adler32(ofHeader, reinterpret_cast<const Bytef*>(streams.data()), uInt(streams.size())));
    std::string block = std::string(reinterpret_cast<const char*>(&header), sizeof header) + streams;
    constexpr std::size_t kAlignment = 8;
    block.resize((block.size() + kAlignment - 1) / kAlignment * kAlignment);
    return block;
}

} // namespace stopline::trace
