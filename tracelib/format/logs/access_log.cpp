#include "tracelib/format/logs/access_log.h"

#include "tracelib/format/byte_reader.h"
#include "tracelib/format/logs/check_log.h"

namespace stopline::trace {

namespace {

/// Calls `field(member)` or `field(member, limit)` for each number of a record, in the stored order.
template <typename Record, typename Field>
void forEachAccessField(Record& record, Field field) {
    using Kind = AccessRecord::Kind;
    const auto fields = [&field](auto&... members) { (field(members), ...); };
    field(record.kind, std::uint64_t(Kind::Count) - 1);
    if (record.kind == Kind::Window) {
        fields(record.address, record.bytes, record.unit, record.host, record.argument);
    } else if (record.kind == Kind::Transfer) {
        fields(record.begin, record.address, record.first, record.bytes, record.typeBytes);
        field(record.operation, operationNames().size() - 1);
        field(record.type, basicTypes().size() - 1);
    } else if (record.kind == Kind::Sync) {
        fields(record.begin, record.end);
    } else if (record.kind == Kind::Lent) {
        fields(record.argument, record.thread, record.madeEvent, record.startEvent);
    } else if (record.kind == Kind::Touch) {
        fields(record.address, record.startEvent, record.rank, record.count, record.inWindow, record.mayPoll);
        field(record.frameCount, AccessRecord::kMostFrames);
        for (auto& frame : std::span(record.frames, record.frameCount)) {
            field(frame);
        }
    }
    field(record.writes);
    field(record.regionCount, AccessRecord::kMostRegions);
    for (auto& region : std::span(record.regions, record.regionCount)) {
        fields(region.begin, region.bytes, region.count, region.stride);
    }
}

bool isPlausible(std::int64_t number) {
    return -AccessRecord::kLimit < number && number < AccessRecord::kLimit;
}

bool isPlausibleRegion(const Region& region) {
    return isPlausible(region.begin) && region.bytes > 0 && isPlausible(region.bytes) && region.count > 0 &&
           region.stride >= 0 && region.stride < AccessRecord::kLimit / region.count;
}

} // namespace

void AccessRecord::add(const Region& region) {
    if (regionCount < kMostRegions && isPlausibleRegion(region)) {
        regions[regionCount++] = region;
    }
}

std::size_t encodeAccessRecord(const AccessRecord& record, std::span<std::byte> out) {
    ByteWriter writer(out.data(), out.size());
    forEachAccessField(record, [&writer]<typename T>(T value, std::uint64_t = 0) {
        if constexpr (std::is_signed_v<T>) {
            writer.signedVarint(value);
        } else {
            writer.varint(std::uint64_t(value));
        }
    });
    return writer.ok() ? writer.used() : 0;
}

std::size_t decodeAccessRecord(std::span<const std::byte> bytes, AccessRecord& record) {
    ByteReader reader(bytes);
    record = {};
    forEachAccessField(record, [&reader]<typename T>(T& value, std::uint64_t limit = UINT64_MAX) {
        if constexpr (std::is_signed_v<T>) {
            value = reader.signedVarint();
            if (!isPlausible(value)) {
                reader.fail();
            }
        } else {
            value = static_cast<T>(reader.varintUpTo(limit));
        }
    });
    return reader.ok() && std::ranges::all_of(record.usedRegions(), isPlausibleRegion) ? reader.used() : 0;
}

} // namespace stopline::trace
