#include "tracelib/format/data/type_signature.h"

#include "tracelib/format/data/value_type.h"

#include <algorithm>
#include <limits>

namespace stopline::trace {

namespace {

/// The types with a long double have two rows each, because its 16 bytes hold x87's format or IEEE's
/// quadruple precision. A program can decode only that of its own processor.
constexpr bool kQuad = std::numeric_limits<long double>::digits == 113;

/// Each field has 12 bits: a ValueType and a count.
TypeSignature decodeVersion1Signature(std::uint64_t word) {
    constexpr std::string_view kStoredTypes[] = {
        "MPI_BYTE",    "MPI_CHAR",    "MPI_INT8_T",     "MPI_INT16_T",  "MPI_INT32_T",
        "MPI_INT64_T", "MPI_UINT8_T", "MPI_UINT16_T",   "MPI_UINT32_T", "MPI_UINT64_T",
        "MPI_FLOAT",   "MPI_DOUBLE",  "MPI_LONG_DOUBLE"};
    constexpr int kFields = 5;
    TypeSignature signature;
    for (; signature.length < kFields && (word & 255) != 0; word >>= 12) {
        const std::size_t type = word >> 8 & 15;
        if (type >= std::size(kStoredTypes)) {
            return {};
        }
        const auto stored = std::ranges::find(basicTypes(), kStoredTypes[type], &BasicType::name);
        signature.runs[signature.length++] = {std::uint8_t(stored - basicTypes().begin()),
                                              std::uint8_t(sizeOf(ValueType(type))),
                                              std::uint32_t(word & 255)};
    }
    return signature;
}

} // namespace

std::span<const BasicType> basicTypes() {
    using enum ValueClass;
    using enum BasicType::Shape;
    constexpr bool kAny = true;
    static constexpr BasicType kTypes[] = {{"MPI_BYTE", Raw, One, false, kAny},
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
                                           {"MPI_LONG_DOUBLE", Real, One, !kQuad},
                                           {"MPI_REAL", Real},
                                           {"MPI_DOUBLE_PRECISION", Real},
                                           {"MPI_REAL4", Real},
                                           {"MPI_REAL8", Real},
                                           {"MPI_REAL16", Real},
                                           {"MPI_C_COMPLEX", Complex, Two},
                                           {"MPI_C_FLOAT_COMPLEX", Complex, Two},
                                           {"MPI_C_DOUBLE_COMPLEX", Complex, Two},
                                           {"MPI_CXX_FLOAT_COMPLEX", Complex, Two},
                                           {"MPI_CXX_DOUBLE_COMPLEX", Complex, Two},
                                           {"MPI_COMPLEX", Complex, Two},
                                           {"MPI_DOUBLE_COMPLEX", Complex, Two},
                                           {"MPI_COMPLEX8", Complex, Two},
                                           {"MPI_COMPLEX16", Complex, Two},
                                           {"MPI_C_LONG_DOUBLE_COMPLEX", Complex, Two, !kQuad, kAny},
                                           {"MPI_CXX_LONG_DOUBLE_COMPLEX", Complex, Two, !kQuad, kAny},
                                           {"MPI_LOGICAL1", Logical, One, false, kAny},
                                           {"MPI_LOGICAL2", Logical, One, false, kAny},
                                           {"MPI_LOGICAL4", Logical, One, false, kAny},
                                           {"MPI_LOGICAL8", Logical, One, false, kAny},
                                           {"MPI_FLOAT_INT", Real, WithIndex, false, kAny},
                                           {"MPI_DOUBLE_INT", Real, WithIndex, false, kAny},
                                           {"MPI_LONG_DOUBLE_INT", Real, WithIndex, !kQuad, kAny},
                                           {"MPI_SHORT_INT", Signed, WithIndex, false, kAny},
                                           {"MPI_LONG_INT", Signed, WithIndex, false, kAny},
                                           {"MPI_2INT", Signed, Two, false, kAny},
                                           {"MPI_2INTEGER", Signed, Two, false, kAny},
                                           {"MPI_2REAL", Real, Two, false, kAny},
                                           {"MPI_2DOUBLE_PRECISION", Real, Two, false, kAny},
                                           {"MPI_COMBINER_F90_INTEGER", Signed, One, false, kAny},
                                           {"MPI_COMBINER_F90_REAL", Real, One, false, kAny},
                                           {"MPI_COMBINER_F90_COMPLEX", Complex, Two, false, kAny},
                                           {"MPI_LONG_DOUBLE", Real, One, kQuad},
                                           {"MPI_C_LONG_DOUBLE_COMPLEX", Complex, Two, kQuad, kAny},
                                           {"MPI_CXX_LONG_DOUBLE_COMPLEX", Complex, Two, kQuad, kAny},
                                           {"MPI_LONG_DOUBLE_INT", Real, WithIndex, kQuad, kAny}};
    return kTypes;
}

std::uint8_t basicTypeIndex(std::string_view name) {
    const auto all = basicTypes();
    auto found = std::ranges::find_if(
        all, [name](const BasicType& one) { return one.longDouble && one.name == name; });
    if (found == all.end()) {
        found = std::ranges::find(all, name, &BasicType::name);
    }
    return found != all.end() ? std::uint8_t(found - all.begin()) : 0;
}

void TypeSignature::append(const TypeSignature& part, std::int64_t bytes) {
    for (std::size_t i = 0; bytes > 0 && !truncated; ++i) {
        if (part.length == 0 || (part.truncated && i == part.length)) {
            truncated = true;
            return;
        }
        const Run& run = part.runs[i % part.length];
        const std::int64_t count = part.uniform() ? bytes / run.bytes : run.count;
        const bool merges =
            length > 0 && runs[length - 1].type == run.type && runs[length - 1].bytes == run.bytes;
        const std::size_t at = length - (merges ? 1U : 0U);
        truncated = at == kMostRuns || count == 0 || runs[at].count + count > UINT32_MAX;
        if (!truncated) {
            runs[at] = {run.type, run.bytes, std::uint32_t(runs[at].count + count)};
            length = std::uint8_t(at + 1);
            bytes -= count * run.bytes;
        }
    }
}

StoredSignature::StoredSignature(const TypeSignature& signature) {
    words[0] = 0;
    for (std::size_t i = 0; i < signature.length; ++i) {
        const TypeSignature::Run& run = signature.runs[i];
        words[i] = std::uint64_t{run.type} << 40 | std::uint64_t{run.bytes} << 32 | run.count;
    }
    if (signature.length > 0) {
        words[0] |= kRunsFlag | (signature.truncated ? kTruncatedFlag : 0) |
                    (std::uint64_t{signature.length} - 1) << kFurtherShift;
    }
}

TypeSignature StoredSignature::decode(std::uint64_t first, std::span<const std::uint64_t> further) {
    if (further.size() != furtherWords(first)) {
        return {};
    }
    if ((first & kRunsFlag) == 0) {
        return decodeVersion1Signature(first);
    }
    TypeSignature signature{std::uint8_t(further.size() + 1), (first & kTruncatedFlag) != 0};
    for (std::size_t i = 0; i < signature.length; ++i) {
        const std::uint64_t word = i == 0 ? first : further[i - 1];
        const TypeSignature::Run run{std::uint8_t(word >> 40), std::uint8_t(word >> 32), std::uint32_t(word)};
        if (run.type >= basicTypes().size() || run.bytes == 0 || run.count == 0) {
            return {};
        }
        signature.runs[i] = run;
    }
    return signature;
}

} // namespace stopline::trace
