#include "tracelib/format/logs/check_log.h"

#include "tracelib/format/byte_reader.h"

#include <algorithm>

namespace stopline::trace {

namespace {

/// Calls `field(member)` or `field(member, limit)` for each number of a record, in the stored order.
template <typename Record, typename Field>
void forEachCheckField(Record& record, Field field) {
    const auto mark = [&](auto& call) {
        field(call.event);
        field(call.thread);
        field(call.site);
        // One number, because release 0.1 stored only the flag.
        std::uint64_t both = std::uint64_t{call.stack} << 1U | (call.traced ? 1U : 0U);
        field(both);
        if constexpr (!std::is_const_v<Record>) {
            call.traced = (both & 1U) != 0;
            call.stack = std::uint32_t(both >> 1U);
        }
    };
    const auto signature = [&](auto& type) {
        field(type.length, TypeSignature::kMostRuns);
        field(type.truncated);
        for (auto& run : std::span(type.runs, type.length)) {
            field(run.type, basicTypes().size() - 1);
            field(run.bytes);
            field(run.count);
        }
    };
    field(record.kind, std::uint64_t(CheckRecord::Kind::Count) - 1);
    mark(record.call);
    if (record.kind == CheckRecord::Kind::Problem) {
        field(record.problem, std::uint64_t(RankProblem::Count) - 1);
        field(record.count);
        mark(record.other);
    } else if (record.kind >= CheckRecord::Kind::Line) {
        field(record.count);
    } else if (record.kind == CheckRecord::Kind::Types) {
        signature(record.sent);
        signature(record.received);
        field(record.operation, operationNames().size() - 1);
    }
    auto& place = record.buffer;
    if (record.kind == CheckRecord::Kind::Place) {
        field(place.use, std::uint64_t(PlaceUse::Count) - 1);
        field(place.inRegister);
        field(place.inTarget);
    }
    if (record.kind == CheckRecord::Kind::Buffer || record.kind == CheckRecord::Kind::Place) {
        signature(record.sent);
        field(place.output);
        for (auto* number : {&place.address, &place.bytes, &place.code, &place.frameAddress,
                             &place.stackPointer, &place.framePointer, &place.modified}) {
            field(*number);
        }
    }
}

bool hasEmptyRun(const TypeSignature& type) {
    return std::any_of(type.runs, type.runs + type.length,
                       [](const TypeSignature::Run& run) { return run.bytes == 0 || run.count == 0; });
}

} // namespace

std::span<const std::string_view> operationNames() {
    static constexpr std::string_view kOperations[] = {
        "",    "",     "MAX",  "MIN",    "SUM",    "PROD",    "LAND",  "BAND",   "LOR",
        "BOR", "LXOR", "BXOR", "MINLOC", "MAXLOC", "REPLACE", "NO_OP", "OP_NULL"};
    return kOperations;
}

bool canHold(ValueClass values, std::uint64_t elementBytes, const TypeSignature& signature) {
    using enum ValueClass;
    const TypeSignature::Run& run = signature.runs[0];
    // Datatypes of one byte serve to send raw memory.
    if (!signature.uniform() || run.bytes == 1 || run.basic().values == Character ||
        run.basic().matchesAnything || values == Raw) {
        return true;
    }
    const auto stored = [](ValueClass kind, std::uint64_t bytes) {
        return kind == Complex ? std::pair(Real, bytes / 2)
                               : std::pair(kind == Logical ? Signed : kind, bytes);
    };
    return stored(run.basic().values, run.bytes) == stored(values, elementBytes);
}

std::size_t encodeCheckRecord(const CheckRecord& record, std::span<std::byte> out) {
    ByteWriter writer(out.data(), out.size());
    forEachCheckField(record,
                      [&writer](auto value, std::uint64_t = 0) { writer.varint(std::uint64_t(value)); });
    for (const char letter : record.text) {
        writer.byte(static_cast<std::uint8_t>(letter));
    }
    return writer.ok() ? writer.used() : 0;
}

bool decodeCheckRecord(std::span<const std::byte> bytes, CheckRecord& record) {
    ByteReader reader(bytes);
    record = {};
    forEachCheckField(record, [&reader]<typename T>(T& value, std::uint64_t limit = UINT64_MAX) {
        value = static_cast<T>(reader.varintUpTo(limit));
    });
    record.text = {reinterpret_cast<const char*>(reader.rest().data()), reader.rest().size()};
    return reader.ok() && !hasEmptyRun(record.sent) && !hasEmptyRun(record.received);
}

} // namespace stopline::trace
