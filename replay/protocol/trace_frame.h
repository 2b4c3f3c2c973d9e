// Turns the body of a Trace frame into one with an excerpt of the rank's events.
#pragma once

#include "replay/protocol/messages.h"

#include <limits>
#include <string>
#include <string_view>

namespace stopline::agent {

/// A Pull with this position of blocks gets none of them.
inline constexpr std::uint64_t kBeyondAllBlocks = std::numeric_limits<std::uint64_t>::max();

/// The parts are those of a trace::TraceExcerpt.
struct ExcerptParts {
    std::string_view start;
    std::string_view blocks;
    std::uint64_t lastEvent = 0;
};

/// `body` must be an answer without blocks. The excerpt's blocks take the positions after those that the
/// debugger has, so that its reader treats them as it does the rank's own.
[[nodiscard]] std::string withExcerpt(std::string_view body, const messages::Pull& pull,
                                      const ExcerptParts& excerpt);

} // namespace stopline::agent
