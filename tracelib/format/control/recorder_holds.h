// The reasons for which a rank waits for its flight recorder.
#pragma once

#include <cstdint>

namespace stopline::trace {

/// Bits of DataControl::holdsFailure.
inline constexpr std::uint32_t kHoldAtFailure = 1;
/// The rank waits after a reduction to which it has passed a NaN.
inline constexpr std::uint32_t kHoldAtNan = 2;

/// MappingHeader::stopCode of a rank that holds at a NaN. It is Stopping, without a StopReason.
inline constexpr std::int32_t kNanStopCode = 0x4e614e;
/// This is the stop code of a script that holds at an uncaught exception. Its reason is StopReason::Abort.
inline constexpr std::int32_t kExceptionStopCode = 0x457863;
/// This is the stop code of a rank that holds at a fatal signal, whose number is added.
inline constexpr std::int32_t kSignalStopCode = 0x536900;

/// Returns the signal of such a stop code, or 0 for any other code.
[[nodiscard]] constexpr int signalOfStopCode(std::int32_t code) {
    constexpr int kLastSignal = 64;
    return code > kSignalStopCode && code <= kSignalStopCode + kLastSignal ? code - kSignalStopCode : 0;
}

} // namespace stopline::trace
