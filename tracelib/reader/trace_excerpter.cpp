#include "tracelib/reader/trace_excerpter.h"

#include "tracelib/format/trace/details_scan.h"

#include <ranges>

namespace stopline::trace {

namespace {

std::span<const std::byte> excerptBytes(std::string_view text) {
    return std::as_bytes(std::span(text));
}

/// A block or a gap of the ring.
struct RingItem {
    std::size_t bytes = 0; ///< It is 0 if the item is cut off.
    bool isGap = false;
    BlockHeader header{};

    [[nodiscard]] std::uint64_t endEvent() const { return header.firstEvent + header.eventCount; }
};

RingItem ringItemAt(std::string_view blocks) {
    RingItem item;
    item.bytes = gapAt(excerptBytes(blocks).data(), blocks.size());
    item.isGap = item.bytes != 0;
    if (item.isGap || blocks.size() < sizeof item.header) {
        return item;
    }
    std::memcpy(&item.header, blocks.data(), sizeof item.header);
    const std::size_t bytes = sizeof item.header + (std::size_t{item.header.compressedBytes} + 7) / 8 * 8;
    item.bytes = item.header.magic == kBlockMagic && bytes <= blocks.size() ? bytes : 0;
    return item;
}

std::uint64_t firstOfLastEvents(const MappingHeader& header, std::uint64_t most) {
    const std::uint64_t last = header.eventCount.load();
    return last - std::min(last, most) + 1;
}

} // namespace

bool TraceExcerpter::isBehind(const MappingHeader& header) const {
    return !m_isDamaged && header.blockLength.load() > m_position;
}

void TraceExcerpter::restart(const StartState* start) {
    m_counted.emplace(start, StartState::kMostCounts);
    m_nextEvent = start != nullptr ? start->firstEvent : 1;
    m_oldestEvent = m_nextEvent;
    m_position = start != nullptr ? start->position : 0;
    m_blocks.clear();
}

bool TraceExcerpter::readPiece(const Source& source) {
    if (!m_counted) {
        restart(nullptr);
    }
    if (!isBehind(source.header)) {
        return false;
    }
    const CopiedBlocks copied = source.blocksFrom(m_position);
    if (!copied.start.empty()) {
        const std::optional<StartState> start = StartState::unpack(excerptBytes(copied.start));
        if (!start || start->position != copied.from) {
            m_isDamaged = true;
            return false;
        }
        restart(&*start);
    }
    m_blocks += copied.blocks;
    m_position += copied.blocks.size();
    return !copied.blocks.empty();
}

void TraceExcerpter::countBlocksBefore(std::uint64_t event, std::string_view dictionary) {
    std::string_view rest = m_blocks;
    for (RingItem item = ringItemAt(rest); item.bytes != 0; item = ringItemAt(rest)) {
        if (!item.isGap) {
            if (item.endEvent() > event) {
                break;
            }
            if (item.header.firstEvent != m_nextEvent ||
                !m_counted->addBlock(excerptBytes(rest), excerptBytes(dictionary))) {
                m_isDamaged = true;
                break;
            }
            m_nextEvent = item.endEvent();
        }
        rest.remove_prefix(item.bytes);
    }
    // After a damaged header, the later blocks would pile up here.
    constexpr std::size_t kLongestBlock = 1U << 20U;
    m_isDamaged = m_isDamaged || (rest.size() > kLongestBlock && ringItemAt(rest).bytes == 0);
    m_blocks = std::string(m_isDamaged ? std::string_view() : rest);
}

void TraceExcerpter::follow(const Source& source, std::uint64_t most) {
    if (readPiece(source)) {
        countBlocksBefore(firstOfLastEvents(source.header, most), source.dictionary);
    }
}

void TraceExcerpter::learnDictionary(std::string_view dictionary) {
    while (m_learnedBytes < dictionary.size()) {
        ByteReader in(excerptBytes(dictionary.substr(m_learnedBytes)));
        DetailsView details;
        if (!scanDetails(in, details, NoLists{})) {
            return;
        }
        const bool isEnd = details.kind == EventKind::End;
        m_meanings.push_back({.isEnd = isEnd, .endsPoll = isEnd && isPoll(functionClass(details.function))});
        m_learnedBytes += in.used();
    }
}

template <typename Events>
bool TraceExcerpter::decode(Events& from, Batch& batch) const {
    while (!from.atEnd()) {
        EncodedEvent event;
        event.stream.id = from.nextId();
        if (!from.ok() || event.stream.id > m_meanings.size() || batch.events.size() == kStagingBytes) {
            return false;
        }
        if (event.stream.id == 0) {
            const std::span<const std::byte> before = from.ids().rest();
            DetailsView details;
            if (!scanDetails(from.ids(), details, NoLists{})) {
                return false;
            }
            event.details = before.first(before.size() - from.ids().rest().size());
            event.isEnd = details.kind == EventKind::End;
            event.endsPoll = event.isEnd && isPoll(functionClass(details.function));
        } else {
            event.isEnd = m_meanings[event.stream.id - 1].isEnd;
            event.endsPoll = m_meanings[event.stream.id - 1].endsPoll;
        }
        event.pollFailures = event.endsPoll ? from.ids().varint() : 0;
        from.nextTime(event.stream);
        if (!from.ok()) {
            return false;
        }
        batch.events.push_back(event);
    }
    return true;
}

bool TraceExcerpter::decodeBlock(std::string_view block, Batch& batch) {
    const BlockHeader header = ringItemAt(block).header;
    const std::size_t bytes = std::size_t{header.tokenBytes} + header.idBytes + header.timeBytes;
    m_streams.resize(kMaxPackedBytes);
    if (bytes > kMaxPackedBytes || header.codec > 1 ||
        !unpackBlock(header, excerptBytes(block.substr(sizeof header)), m_streams).empty()) {
        return false;
    }
    const std::span<const std::byte> streams(m_streams.data(), bytes);
    PackedEvents events(streams.first(header.tokenBytes), streams.subspan(header.tokenBytes, header.idBytes),
                        streams.last(header.timeBytes));
    batch = {.firstEvent = header.firstEvent, .startTime = header.startTime};
    return decode(events, batch) && batch.events.size() == header.eventCount;
}

bool TraceExcerpter::decodeStaging(const Source& source, Batch& batch) {
    const std::size_t idBytes = source.header.stagedIds.load();
    const std::size_t timeBytes = source.header.stagedTimes.load();
    batch = {.firstEvent = source.header.stagedFirst.load(), .startTime = source.header.stagedTime.load()};
    if ((source.header.stagingSequence.load() & kStagingTurning) != 0 || idBytes == 0) {
        return true;
    }
    if (idBytes + timeBytes > source.staging.size()) {
        return false;
    }
    const std::span<const std::byte> staging = excerptBytes(source.staging);
    m_streams.assign_range(staging.last(timeBytes) | std::views::reverse);
    StagedEvents events(staging.first(idBytes), m_streams);
    return decode(events, batch);
}

bool TraceExcerpter::addTail(const Batch& batch, std::uint64_t first, bool needsStart,
                             std::string_view dictionary, TraceExcerpt& excerpt) const {
    const std::span events(batch.events);
    if (first < batch.firstEvent || first - batch.firstEvent >= events.size()) {
        return false;
    }
    std::size_t cut = first - batch.firstEvent;
    if (needsStart) {
        // A history starts with the begin of a call.
        cut += events[cut].isEnd && cut + 1 < events.size() ? 1 : 0;
        const StartState counted = m_counted->start();
        HistoryAdvance advance(&counted, StartState::kMostCounts);
        if (batch.firstEvent != m_nextEvent ||
            (cut > 0 && !advance.addBlock(excerptBytes(blockOfEvents(events.first(cut), batch.firstEvent, 0)),
                                          excerptBytes(dictionary)))) {
            return false;
        }
        const std::vector<std::byte> packed = advance.start().packed();
        excerpt.start.assign(reinterpret_cast<const char*>(packed.data()), packed.size());
    }
    auto time = std::uint64_t(batch.startTime); // It may wrap in a damaged trace.
    for (const EncodedEvent& event : events.first(cut)) {
        time += std::uint64_t(event.delay());
    }
    excerpt.blocks += blockOfEvents(events.subspan(cut), batch.firstEvent + cut, TimeNs(time));
    excerpt.lastEvent = batch.firstEvent + events.size() - 1;
    return true;
}

std::optional<TraceExcerpt> TraceExcerpter::excerpt(const Source& source, std::uint64_t known,
                                                    std::uint64_t most, std::size_t mostBytes) {
    if (source.header.recordingOff.load() != 0) {
        return std::nullopt; // The count of events has run on without the trace.
    }
    std::uint64_t first = std::max(known + 1, firstOfLastEvents(source.header, most));
    if (std::max(first, m_oldestEvent) < m_nextEvent) {
        restart(nullptr);
    }
    do {
        countBlocksBefore(first, source.dictionary);
    } while (m_blocks.size() <= mostBytes && readPiece(source));
    if (m_isDamaged || isBehind(source.header)) {
        return std::nullopt;
    }
    learnDictionary(source.dictionary);
    first = std::max(first, m_nextEvent);
    const bool hasGap = first > known + 1;
    TraceExcerpt excerpt{.lastEvent = known};
    Batch batch;
    std::string_view rest = m_blocks;
    for (RingItem item = ringItemAt(rest); item.bytes != 0; item = ringItemAt(rest)) {
        const std::string_view block = rest.substr(0, item.bytes);
        rest.remove_prefix(item.bytes);
        if (item.isGap) {
            continue;
        }
        if (!excerpt.blocks.empty()) {
            excerpt.blocks += block;
            excerpt.lastEvent = item.endEvent() - 1;
        } else if (!decodeBlock(block, batch) || !addTail(batch, first, hasGap, source.dictionary, excerpt)) {
            return std::nullopt;
        }
    }
    if (!rest.empty() || !decodeStaging(source, batch)) {
        return std::nullopt;
    }
    // The staged events may have become a block since they were copied.
    const bool isFirstBatch = excerpt.blocks.empty();
    const std::uint64_t next = isFirstBatch ? first : excerpt.lastEvent + 1;
    if (!batch.events.empty() && next < batch.firstEvent + batch.events.size() &&
        !addTail(batch, next, hasGap && isFirstBatch, source.dictionary, excerpt)) {
        return std::nullopt;
    }
    if (excerpt.start.size() + excerpt.blocks.size() > mostBytes) {
        return std::nullopt;
    }
    return excerpt;
}

} // namespace stopline::trace
