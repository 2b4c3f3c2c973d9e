#pragma once

#include <QString>

#include <cstdint>

namespace stopline::replay {

/// Why the session does not accept a command now. Code decides by the reason. The text is for the user.
struct CommandRefusal {
    enum class Reason : std::uint8_t {
        None, ///< the command is accepted
        Busy, ///< with a move, or with the reading of a recording
        ExternalJob,
        OpenedRecording,
        NoProgram,
        NoJob,
        JobExists,
        RankState, ///< no rank of the focus is in a state for it
        NoStopline,
        NoDestination, ///< such as an earlier call, or a command to undo
        NoSeeker,
        NoMessageData,
        NoCheckpoints,
    };
    Reason reason = Reason::None;
    QString text = {};

    explicit operator bool() const { return reason != Reason::None; }
};

} // namespace stopline::replay
