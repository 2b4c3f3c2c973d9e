// The sequence of basic types in a datatype, packed into one word of the data log.
#pragma once

#include <cstdint>

namespace stopline::trace {

/// Stored in logs: do not renumber.
enum class ValueType : std::uint8_t {
    Byte,
    Char,
    Int8,
    Int16,
    Int32,
    Int64,
    Uint8,
    Uint16,
    Uint32,
    Uint64,
    Float,
    Double,
    LongDouble,
};

[[nodiscard]] constexpr unsigned sizeOf(ValueType type) {
    constexpr unsigned kSizes[16] = {1, 1, 1, 2, 4, 8, 1, 2, 4, 8, 4, 8, 16, 1, 1, 1};
    return kSizes[static_cast<unsigned>(type) % 16];
}

/// Byte for a size that no integer has.
[[nodiscard]] constexpr ValueType integerType(std::int64_t bytes, bool isSigned) {
    for (unsigned i = 0; i < 4; ++i) {
        if (bytes == std::int64_t{1} << i) {
            return static_cast<ValueType>(
                static_cast<unsigned>(isSigned ? ValueType::Int8 : ValueType::Uint8) + i);
        }
    }
    return ValueType::Byte;
}

/// A pattern that repeats through a packed message: up to five fields, each with up to 255 values of one
/// type. Without fields the types are unknown.
struct TypePattern {
    static constexpr unsigned kMostFields = 5;
    static constexpr unsigned kMostValues = 255;
    static constexpr unsigned kFieldBits = 12;

    std::uint64_t word = 0;

    [[nodiscard]] static constexpr TypePattern of(ValueType basic, unsigned values = 1) {
        return {static_cast<unsigned>(basic) << 8 | values};
    }
    [[nodiscard]] constexpr unsigned count(unsigned field) const {
        return word >> (field * kFieldBits) & kMostValues;
    }
    [[nodiscard]] constexpr ValueType type(unsigned field) const {
        return static_cast<ValueType>(word >> (field * kFieldBits + 8) & 15);
    }
    [[nodiscard]] constexpr unsigned fields() const {
        unsigned used = 0;
        while (used < kMostFields && count(used) != 0) {
            ++used;
        }
        return used;
    }
    [[nodiscard]] constexpr unsigned bytes() const {
        unsigned sum = 0;
        for (unsigned i = 0; i < fields(); ++i) {
            sum += count(i) * sizeOf(type(i));
        }
        return sum;
    }
    /// False if the values do not fit.
    constexpr bool append(ValueType basic, unsigned values) {
        const unsigned used = fields();
        if (used > 0 && type(used - 1) == basic && count(used - 1) + values <= kMostValues) {
            word += std::uint64_t{values} << ((used - 1) * kFieldBits);
        } else if (used < kMostFields && values <= kMostValues) {
            word |= of(basic, values).word << (used * kFieldBits);
        } else {
            return false;
        }
        return true;
    }
};

} // namespace stopline::trace
