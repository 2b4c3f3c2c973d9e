#include "tracelib/format/check_log.h"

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
        field(call.traced);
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
    } else if (record.kind == CheckRecord::Kind::Line) {
        field(record.count);
    } else if (record.kind == CheckRecord::Kind::Types) {
        signature(record.sent);
        signature(record.received);
        field(record.operation, operationNames().size() - 1);
    } else if (record.kind == CheckRecord::Kind::Buffer) {
        auto& place = record.buffer;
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

std::span<const BasicType> basicTypes() {
    using enum ValueClass;
    static constexpr BasicType kTypes[] = {{"MPI_BYTE", Raw},
                                           {"MPI_CHAR", Character},
                                           {"MPI_CHARACTER", Character},
                                           {"MPI_WCHAR", Character},
                                           {"MPI_SIGNED_CHAR", Signed},
                                           {"MPI_SHORT", Signed},
                                           {"MPI_INT", Signed},
                                           {"MPI_LONG", Signed},
                                           {"MPI_LONG_LONG_INT", Signed},
                                           {"MPI_LONG_LONG", Signed},
                                           {"MPI_INT8_T", Signed},
                                           {"MPI_INT16_T", Signed},
                                           {"MPI_INT32_T", Signed},
                                           {"MPI_INT64_T", Signed},
                                           {"MPI_AINT", Signed},
                                           {"MPI_OFFSET", Signed},
                                           {"MPI_COUNT", Signed},
                                           {"MPI_INTEGER", Signed},
                                           {"MPI_INTEGER1", Signed},
                                           {"MPI_INTEGER2", Signed},
                                           {"MPI_INTEGER4", Signed},
                                           {"MPI_INTEGER8", Signed},
                                           {"MPI_UNSIGNED_CHAR", Unsigned},
                                           {"MPI_UNSIGNED_SHORT", Unsigned},
                                           {"MPI_UNSIGNED", Unsigned},
                                           {"MPI_UNSIGNED_LONG", Unsigned},
                                           {"MPI_UNSIGNED_LONG_LONG", Unsigned},
                                           {"MPI_UINT8_T", Unsigned},
                                           {"MPI_UINT16_T", Unsigned},
                                           {"MPI_UINT32_T", Unsigned},
                                           {"MPI_UINT64_T", Unsigned},
                                           {"MPI_C_BOOL", Logical},
                                           {"MPI_CXX_BOOL", Logical},
                                           {"MPI_LOGICAL", Logical},
                                           {"MPI_FLOAT", Real},
                                           {"MPI_DOUBLE", Real},
                                           {"MPI_LONG_DOUBLE", Real},
                                           {"MPI_REAL", Real},
                                           {"MPI_DOUBLE_PRECISION", Real},
                                           {"MPI_REAL4", Real},
                                           {"MPI_REAL8", Real},
                                           {"MPI_REAL16", Real},
                                           {"MPI_C_COMPLEX", Complex},
                                           {"MPI_C_FLOAT_COMPLEX", Complex},
                                           {"MPI_C_DOUBLE_COMPLEX", Complex},
                                           {"MPI_CXX_FLOAT_COMPLEX", Complex},
                                           {"MPI_CXX_DOUBLE_COMPLEX", Complex},
                                           {"MPI_COMPLEX", Complex},
                                           {"MPI_DOUBLE_COMPLEX", Complex},
                                           {"MPI_COMPLEX8", Complex},
                                           {"MPI_COMPLEX16", Complex}};
    return kTypes;
}

std::span<const std::string_view> operationNames() {
    static constexpr std::string_view kOperations[] = {
        "",    "",     "MAX",  "MIN",    "SUM",    "PROD",    "LAND",  "BAND",   "LOR",
        "BOR", "LXOR", "BXOR", "MINLOC", "MAXLOC", "REPLACE", "NO_OP", "OP_NULL"};
    return kOperations;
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
