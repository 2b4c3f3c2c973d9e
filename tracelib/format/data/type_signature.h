// The one model of MPI datatypes, which the checks compare and by which messages are decoded.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace stopline::trace {

enum class ValueClass : std::uint8_t { Raw, Character, Signed, Unsigned, Logical, Real, Complex };

/// A predefined datatype.
struct BasicType {
    enum class Shape : std::uint8_t {
        One,
        Two,       ///< It has two equal halves.
        WithIndex, ///< It has a value and an int, as for MPI_MINLOC.
    };
    std::string_view name;
    ValueClass values;
    Shape shape = Shape::One;
    bool longDouble = false;
    bool matchesAnything = false; ///< The checks pass over it.
};
/// Indices are stored in recordings: append only. Index 0 also stands for MPI_PACKED and for unknown types.
[[nodiscard]] std::span<const BasicType> basicTypes();
/// Returns the index in basicTypes(), or 0 for an unknown name.
[[nodiscard]] std::uint8_t basicTypeIndex(std::string_view name);

/// A sequence of basic types. A datatype's type signature is a repetition of it.
struct TypeSignature {
    struct Run {
        std::uint8_t type = 0;  ///< This is the index in basicTypes().
        std::uint8_t bytes = 0; ///< This is the size of one element.
        std::uint32_t count = 0;

        [[nodiscard]] const BasicType& basic() const { return basicTypes()[type]; }
        friend bool operator==(const Run&, const Run&) = default;
    };
    static constexpr std::size_t kMostRuns = 16;
    std::uint8_t length = 0; ///< Zero means unknown.
    bool truncated = false;  ///< Only the start of the sequence is known.
    Run runs[kMostRuns] = {};

    [[nodiscard]] bool uniform() const { return length == 1 && !truncated; }
    /// Appends `bytes` bytes of data whose signature repeats `part`.
    void append(const TypeSignature& part, std::int64_t bytes);
    friend bool operator==(const TypeSignature&, const TypeSignature&) = default;
};

/// A signature in the data log is a first word and up to 15 further ones. Most need only the first.
struct StoredSignature {
    /// Set in the first word. Without it, that word has the five fields of version 1.
    static constexpr std::uint64_t kRunsFlag = std::uint64_t{1} << 63;
    static constexpr std::uint64_t kTruncatedFlag = std::uint64_t{1} << 62;
    static constexpr unsigned kFurtherShift = 56;

    explicit StoredSignature(const TypeSignature& signature);
    [[nodiscard]] static constexpr std::size_t furtherWords(std::uint64_t first) {
        return (first & kRunsFlag) != 0 ? first >> kFurtherShift & (TypeSignature::kMostRuns - 1) : 0;
    }
    [[nodiscard]] std::span<const std::uint64_t> further() const {
        return {words + 1, furtherWords(words[0])};
    }
    /// Damaged words give the unknown signature.
    [[nodiscard]] static TypeSignature decode(std::uint64_t first, std::span<const std::uint64_t> further);

    std::uint64_t words[TypeSignature::kMostRuns];
};

} // namespace stopline::trace
