// The stack of a rank that was computing when its job was saved, as in an endless loop.
#pragma once

#include "gdbmi/agent/protocol/peek_protocol.h"
#include "replay/recording/recording_reader.h"

#include <optional>

namespace stopline::replay {

/// A Stack chunk holds it in the encoding of wire.h.
struct SavedStack {
    std::uint64_t event = 0;         ///< the rank's last one
    std::uint64_t instruction = 0;   ///< the current one of the first frame; 0: not known
    std::vector<peek::Frame> frames; ///< from the innermost one in the user's code outwards; never empty

    auto fields() { return std::tie(event, instruction, frames); }
};

/// Nothing unless the rank has a stack of the time after this event.
[[nodiscard]] std::optional<SavedStack> savedStackOf(const RecordedRank& rank, EventIndex event);

} // namespace stopline::replay
