// What the diagram shows besides the timeline.
#pragma once

#include "replay/model/timeline/timeline.h"

#include <QString>

#include <array>
#include <cstdint>
#include <vector>

namespace stopline::viewer {

enum class Axis { Time, Events, Logical };
inline constexpr std::array kAxes{Axis::Time, Axis::Events, Axis::Logical};

/// Events per rank that are shown after a stop.
inline constexpr std::uint64_t kRecentEvents = 72;

/// Why a rank stands where it stands; decides the cap of its stop post.
enum class StopMark { None, Pause, Breakpoint, Step, Signal, Stopline, Error };

/// The state of a rank as a small picture.
enum class StateIcon {
    None,
    Waiting,
    Running,
    Deadlocked,
    Paused,
    Breakpoint,
    Step,
    Stopline,
    Back,
    Forward,
    Error,
    Finished,
    Killed
};

/// What a row shows besides its events.
struct RowState {
    replay::Place place; ///< where the rank is now (execution); may be before the end of the recording
    StopMark mark = StopMark::None;
    bool running = false; ///< the row is open to the right
    bool ended = false;
    QString stateLetter;     ///< shown if there is no `icon`
    QString label;           ///< short, e.g. the function stopped in
    EventIndex freshFrom{0}; ///< events after this one are new since the last stop
    std::vector<EventIndex>
        checkpoints{}; ///< ascending; from the first one to `logEnd` the rank can go back at once
    replay::Place logEnd{};
    StateIcon icon = StateIcon::None;
    bool betweenTries = false; ///< its unfinished poll has returned to the program
};

/// One stop of the job, for the posts.
struct StopPost {
    int number = 0;
    replay::Cut places;
    std::vector<StopMark> marks; ///< by rank; None where this stop did not stop the rank
};

/// A receive or probe that could have got another message than it did.
struct RaceMark {
    replay::CallRef call;           ///< posts the receive (or blocks in it), or probes
    replay::MaybeCall done;         ///< at whose end the outcome was known; empty: at the end of `call`
    std::uint32_t alternatives = 0; ///< other messages that it could have had, at least 1
};

/// One step of a numbered chain through the diagram, such as the origin of a value.
struct ChainLink {
    RankId rank;
    EventIndex event;
    QString label;
    QString badge = {};       ///< in place of its number
    bool standsAlone = false; ///< no arrow leads to it or from it
};

/// The place from which a rank is affected by a difference.
struct SpreadMark {
    RankId rank;
    EventIndex event;
    RankId sender{-1}; ///< -1: the difference begins on this rank
    EventIndex sent{0};
};

} // namespace stopline::viewer
