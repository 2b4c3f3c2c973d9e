// Describes how a rank ended by its own doing. Being killed by the launcher or the user is no such end.
#pragma once

#include "tracelib/format/event.h"

#include <optional>
#include <string_view>

namespace stopline::replay {

struct RankEnd {
    enum class Kind : std::uint8_t { Exit, ExitWithoutFinalize, Signal, Abort, MpiError };
    Kind kind = Kind::Exit;
    std::int32_t code = 0; ///< This is the exit code, the signal number or a trace::ErrorClass.
    EventIndex event{0};   ///< This is the rank's last event.
    /// After an MPI error in a traced call, this is the end event that the call never recorded.
    std::optional<trace::EventDetails> result;
    EventIndex failedCall{0}; ///< This is the begin of that call; Timeline::setEnd() finds it.

    [[nodiscard]] bool isFailure() const { return kind != Kind::Exit || code != 0; }
    [[nodiscard]] bool sameAs(const RankEnd& other) const {
        return kind == other.kind && code == other.code && event == other.event;
    }
};

/// Reads the end from a rank's value log and its wait status, which is -1 while it lives or if it is unknown.
[[nodiscard]] std::optional<RankEnd> rankEndOf(std::string_view values, int waitStatus, EventIndex lastEvent);

} // namespace stopline::replay
