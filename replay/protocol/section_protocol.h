// An array section at the past visits of a line. A VisitRequest with a SectionRequest gives each visit a text
// value: an encoded SectionDigest, or the SectionValues of a wanted visit.
#pragma once

#include "replay/protocol/mark.h"

#include <bit>

namespace stopline::seek {

struct SectionRequest {
    enum class Form : std::uint8_t { None, Digests, Values };
    Form form = Form::None;
    std::uint64_t relative = 0; ///< This and `absolute` are the bits of the tolerances.
    std::uint64_t absolute = 0;
    /// For Values: moments in ascending segments. One without hops stands for all visits of its segment.
    std::vector<Mark> wanted = {};

    friend bool operator==(const SectionRequest&, const SectionRequest&) = default;
    auto fields() { return std::tie(form, relative, absolute, wanted); }
};

/// Describes values regardless of their order. The digests of parts add up to that of the whole.
struct SectionDigest {
    std::uint64_t count = 0;
    std::uint64_t hash = 0; ///< the sum of the values' hashes
    /// Sums of pseudo-random functions that change little within the tolerance. Empty without one.
    std::vector<std::uint64_t> sketch = {};

    /// A word is an integer, or with `real` the bits of a double.
    void add(std::span<const std::uint64_t> words, bool real, const SectionRequest& request);
    void add(const SectionDigest& other);
    /// False if the values may differ by more than the tolerance. Only they can tell whether they do.
    [[nodiscard]] bool agreesWith(const SectionDigest& other) const;

    auto fields() { return std::tie(count, hash, sketch); }
};

/// One pass of the innermost counter.
struct SectionRow {
    std::vector<std::int64_t> counters; ///< at its first element, the outermost first
    std::int64_t step = 1;
    std::uint64_t count = 0;
    /// There is one for each element, or only the first if `stride` leads to the others. An address is zero
    /// if the element is not in memory.
    std::vector<Address> addresses = {};
    std::int64_t stride = 0;
    auto fields() { return std::tie(counters, step, count, addresses, stride); }
};

struct SectionValues {
    enum class Kind : std::uint8_t { Signed, Unsigned, Real };
    Kind kind = Kind::Real;
    unsigned bytes = 8; ///< of a value in memory
    unsigned parts = 1; ///< values in an element; 2 if it is complex
    bool fortran = false;
    std::string element;               ///< its expression
    std::vector<std::string> counters; ///< their names in it, the outermost first
    std::size_t namedCounters = 0; ///< the others stand for ranges that the user has written as subscripts
    std::vector<SectionRow> rows;  ///< in ascending order of their counters; none is empty
    std::string words;             ///< 8 bytes for each value, as for SectionDigest::add()
    auto fields() {
        return std::tie(kind, bytes, parts, fortran, element, counters, namedCounters, rows, words);
    }
};

/// All zeros are equal, and so are all NaNs.
[[nodiscard]] inline std::uint64_t canonicalBits(double value) {
    constexpr std::uint64_t kNan = 0x7ff8'0000'0000'0000;
    if (value == 0) {
        return 0;
    }
    return value != value ? kNan : std::bit_cast<std::uint64_t>(value);
}

} // namespace stopline::seek
