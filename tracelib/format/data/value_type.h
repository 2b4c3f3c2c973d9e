// The representation of a single number or character in memory.
#pragma once

#include <cstdint>

namespace stopline::trace {

/// Stored in version 1 of the data log: do not renumber.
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

/// Returns Byte for a size that no integer has.
[[nodiscard]] constexpr ValueType integerType(std::int64_t bytes, bool isSigned) {
    for (unsigned i = 0; i < 4; ++i) {
        if (bytes == std::int64_t{1} << i) {
            return static_cast<ValueType>(
                static_cast<unsigned>(isSigned ? ValueType::Int8 : ValueType::Uint8) + i);
        }
    }
    return ValueType::Byte;
}

} // namespace stopline::trace
