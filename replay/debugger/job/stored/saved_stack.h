// The stack of a rank at the time when its job was saved.
#pragma once

#include "replay/model/recording/recording_reader.h"
#include "replay/protocol/peek_protocol.h"

#include <optional>

namespace stopline::replay {

/// A Stack chunk holds it in the encoding of positional.h.
struct SavedStack {
    enum class Activity : std::uint8_t { Computing, InCall, Failing };

    std::uint64_t event = 0;         ///< the rank's last one
    std::uint64_t instruction = 0;   ///< the current one of the first frame; 0: not known
    std::vector<peek::Frame> frames; ///< from the innermost one in the user's code outwards; never empty
    Activity activity = Activity::Computing; ///< release 0.6 has only that one, and does not store it

    auto fields() { return std::tie(event, instruction, frames, activity); }
};

/// That of the latest save.
[[nodiscard]] std::optional<SavedStack> savedStackOf(const RecordedRank& rank);
/// Nothing unless the rank was computing outside MPI after this event, as in an endless loop.
[[nodiscard]] std::optional<SavedStack> savedStackOf(const RecordedRank& rank, EventIndex event);

} // namespace stopline::replay
