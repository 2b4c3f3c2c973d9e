// The routines that write a ThreadStream, which lies at the base of gs. The cache has a copy of them.
#pragma once

#include "replay/seeker/mechanisms/translation/thread_stream.h"

#include <string_view>

namespace stopline::translation {

/// The caller skips the red zone, and pushes a number and CallOptions. A routine undoes that, and keeps all
/// registers and flags.
enum class StreamRoutine : std::uint8_t {
    Access, ///< to State::operand
    Event,  ///< Event and Call have that operand as their value.
    Call,
    Return,
    Watch, ///< it skips one byte after the call unless the watch of that number is hit
};

[[nodiscard]] std::string_view streamRoutines();
[[nodiscard]] std::uint64_t offsetOf(StreamRoutine routine);

/// A handle has the top bit, a ticket, 16 bits for an index into kHandledFunctions, and these low 16 bits.
inline constexpr std::uint64_t kHandleBucket = 0xffff;
inline constexpr std::uint64_t kHandledFunctions = kNextTicket + 4096;

} // namespace stopline::translation
