// The stack of a rank at the time when its job was saved.
#pragma once

#include "replay/model/recording/recording_reader.h"
#include "replay/protocol/peek_protocol.h"

#include <optional>

namespace stopline::replay {

/// A Stack chunk holds it in the encoding of positional.h.
struct SavedStack {
    enum class Activity : std::uint8_t { Computing, InCall, Failing };

    std::uint64_t event = 0; ///< This is the rank's last event.
    /// This is the current instruction of the first frame, or 0 if it is not known.
    std::uint64_t instruction = 0;
    /// They go outwards from the innermost frame in the user's code. There is at least one.
    std::vector<peek::Frame> frames;
    /// Release 0.6 knows only Computing, and does not store this field.
    Activity activity = Activity::Computing;

    auto fields() { return std::tie(event, instruction, frames, activity); }
};

/// Returns the stack of the latest save.
[[nodiscard]] std::optional<SavedStack> savedStackOf(const RecordedRank& rank);
/// Nothing unless the rank was computing outside MPI after this event, as in an endless loop.
[[nodiscard]] std::optional<SavedStack> savedStackOf(const RecordedRank& rank, EventIndex event);

} // namespace stopline::replay
