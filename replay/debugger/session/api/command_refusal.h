#pragma once

#include <QString>

#include <cstdint>

namespace stopline::replay {

/// Why the session does not accept a command now. Code decides by the reason. The text is for the user.
struct CommandRefusal {
    enum class Reason : std::uint8_t {
        None, ///< The command is accepted.
        Busy, ///< A move or the reading of a recording is under way.
        ExternalJob,
        OpenedRecording,
        NoProgram,
        NoJob,
        JobExists,
        RankState, ///< No rank of the focus is in a state for the command.
        NoStopline,
        NoDestination, ///< The command lacks a goal, such as an earlier call or a command to undo.
        NoSeeker,
        NoMessageData,
        NoCheckpoints,
    };
    Reason reason = Reason::None;
    QString text = {};

    explicit operator bool() const { return reason != Reason::None; }
};

} // namespace stopline::replay
