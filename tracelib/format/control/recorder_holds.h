// The reasons for which a rank waits for its flight recorder.
#pragma once

#include <cstdint>

namespace stopline::trace {

/// Bits of DataControl::holdsFailure.
inline constexpr std::uint32_t kHoldAtFailure = 1;
inline constexpr std::uint32_t kHoldAtNan = 2; ///< after a reduction to which the rank has passed a NaN

/// MappingHeader::stopCode of a rank that holds at a NaN. It is Stopping, without a StopReason.
inline constexpr std::int32_t kNanStopCode = 0x4e614e;

} // namespace stopline::trace
