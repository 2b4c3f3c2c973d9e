// Unsigned numbers in groups of 7 bits, lowest first. ByteReader reads them from bytes that may be damaged.
#pragma once

#include <cstdint>

namespace stopline::trace {

/// Calls `put` with each byte.
template <typename Put>
[[gnu::always_inline]] inline void writeVarint(std::uint64_t value, Put put) {
    for (; value >= 0x80; value >>= 7U) {
        put(static_cast<std::uint8_t>(value | 0x80U));
    }
    put(static_cast<std::uint8_t>(value));
}

template <typename Bytes>
void appendVarint(Bytes& out, std::uint64_t value) {
    writeVarint(value, [&out](std::uint8_t byte) { out.push_back(typename Bytes::value_type(byte)); });
}

/// Reads one number and advances `in`. It checks no bounds, so it is only for bytes that this process wrote.
[[gnu::always_inline]] inline std::uint64_t takeVarint(const std::uint8_t*& in) {
    std::uint64_t value = 0;
    for (unsigned shift = 0;; shift += 7) {
        const std::uint8_t byte = *in++;
        value |= std::uint64_t{byte & 0x7fU} << shift;
        if (byte < 0x80) {
            return value;
        }
    }
}

} // namespace stopline::trace
