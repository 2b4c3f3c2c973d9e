#include "tracelib/preload/features/checks/nan_search.h"

#include <algorithm>
#include <cstring>

namespace stopline::preload {

namespace {

/// The index of the first NaN, or -1. It compares bits, so that a signalling NaN raises no exception.
template <typename Bits>
std::int64_t firstNan(Word address, std::int64_t count, Bits infinity) {
    constexpr Bits kMagnitude = ~Bits{0} >> 1U;
    // Programs pack integers into buffers of reals. Small negative ones look like NaNs that no arithmetic
    // makes.
    constexpr Bits kNegativeIntegers = ~Bits{0} << 4 * sizeof(Bits);
    constexpr std::int64_t kAtOnce = 64;
    const auto bitsAt = [address](std::int64_t i) {
        Bits bits = 0;
        std::memcpy(&bits, fromWord<const char*>(address) + i * Word{sizeof bits}, sizeof bits);
        return bits;
    };
    const auto mayHaveNan = [&](std::int64_t first) { // without branches, so that it vectorises
        Bits borrows = 0;
        for (std::int64_t i = 0; i < kAtOnce; ++i) {
            borrows |= infinity - (bitsAt(first + i) & kMagnitude);
        }
        return borrows > kMagnitude;
    };
    for (std::int64_t first = 0; first < count; first += kAtOnce) {
        if (first + kAtOnce <= count && !mayHaveNan(first)) {
            continue;
        }
        for (std::int64_t i = first; i < std::min(count, first + kAtOnce); ++i) {
            if ((bitsAt(i) & kMagnitude) > infinity && bitsAt(i) < kNegativeIntegers) {
                return i;
            }
        }
    }
    return -1;
}

} // namespace

std::int64_t firstNanIn(Word address, std::int64_t bytes, std::int64_t width) {
    return width == sizeof(double) ? firstNan(address, bytes / 8, std::uint64_t{0x7ff} << 52U)
                                   : firstNan(address, bytes / 4, std::uint32_t{0xff} << 23U);
}

std::uint8_t realBytesOf(const trace::TypeSignature& signature) {
    const trace::TypeSignature::Run element = signature.runs[0];
    const trace::ValueClass values =
        element.basic().matchesAnything ? trace::ValueClass::Raw : element.basic().values;
    std::uint8_t width = 0;
    if (values == trace::ValueClass::Real) {
        width = element.bytes;
    } else if (values == trace::ValueClass::Complex) {
        width = element.bytes / 2;
    }
    return signature.uniform() && (width == sizeof(double) || width == sizeof(float)) ? width : 0;
}

} // namespace stopline::preload
