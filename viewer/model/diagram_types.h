// These plain types describe what the diagram shows besides the timeline.
#pragma once

#include "replay/model/timeline/timeline.h"

#include <QString>

#include <array>
#include <cstdint>
#include <vector>

namespace stopline::viewer {

enum class Axis { Time, Events, Logical };
inline constexpr std::array kAxes{Axis::Time, Axis::Events, Axis::Logical};

/// This many events per rank are shown after a stop.
inline constexpr std::uint64_t kRecentEvents = 72;

/// The reason for a rank's stop, which decides the cap of its stop post.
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
    replay::Place place; ///< The rank is now at this place, which may be before the end of the recording.
    StopMark mark = StopMark::None;
    bool running = false; ///< The row is open to the right.
    bool ended = false;
    QString stateLetter;     ///< The letter is shown if there is no `icon`.
    QString label;           ///< This is a short text, such as the function in which the rank has stopped.
    EventIndex freshFrom{0}; ///< Events after this one are new since the last stop.
    /// The events ascend. The rank can go back at once to any place from the first one to `logEnd`.
    std::vector<EventIndex> checkpoints{};
    replay::Place logEnd{};
    StateIcon icon = StateIcon::None;
    bool betweenTries = false; ///< Its unfinished poll has returned to the program.
    /// With a long history, the rank has written an image at each of these events. One row has them for all.
    std::vector<EventIndex> sets{};
    /// It reaches the events within these pairs without a further replay of all ranks.
    std::vector<std::pair<EventIndex, EventIndex>> ready{};
};

/// One stop of the job, for the posts.
struct StopPost {
    int number = 0;
    replay::Cut places;
    /// The marks are indexed by rank. A rank that this stop did not stop has None.
    std::vector<StopMark> marks;
};

/// A receive or probe that could have got another message than it did.
struct RaceMark {
    replay::CallRef call; ///< This call probes, posts the receive, or blocks in it.
    /// The outcome was known at the end of this call. If it is empty, that is the end of `call`.
    replay::MaybeCall done;
    /// This is the number of other messages that it could have got, at least 1.
    std::uint32_t alternatives = 0;
};

/// One step of a numbered chain through the diagram, such as the origin of a value.
struct ChainLink {
    RankId rank;
    EventIndex event;
    QString label;
    QString badge = {};       ///< The badge is shown in place of the link's number.
    bool standsAlone = false; ///< No arrow leads to it or from it.
};

/// The place from which a rank is affected by a difference.
struct SpreadMark {
    RankId rank;
    EventIndex event;
    RankId sender{-1}; ///< -1 means that the difference begins on this rank.
    EventIndex sent{0};
};

} // namespace stopline::viewer
