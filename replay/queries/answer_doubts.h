#pragma once

#include "gdbmi/agent/protocol/seek_protocol.h"

#include <string>
#include <vector>

namespace stopline::replay {

/// The doubts of a seeker's answer. Threads alone are no evidence of a difference, so they get no note. The
/// search for data races reports a race, or the part that it has left out, as trust.
struct AnswerDoubts {
    bool hasThreads = false;
    std::vector<std::string> shown = {}; ///< each completes "rank N ..."
};

[[nodiscard]] inline AnswerDoubts doubtsOf(const seek::Answer& answer) {
    AnswerDoubts doubts{.shown = answer.doubts};
    doubts.hasThreads = std::erase(doubts.shown, seek::kSeveralThreads) != 0;
    return doubts;
}

} // namespace stopline::replay
