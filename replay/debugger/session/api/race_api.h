#pragma once

#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/model/message_races/races.h"

namespace stopline::replay {

inline constexpr int kMostRacingRanks = 16'384; ///< The vector clocks of this many ranks take 2 GB.

/// The races of the recording. They are found in the background, and SessionEvents::racesChanged() follows.
class RaceApi : public Interface {
  public:
    /// The reference is valid until SessionEvents::timelineReplaced().
    [[nodiscard]] virtual const RaceAnalysis& analysis() const = 0;
    /// The races as of the last racesChanged(), ordered by rank and call.
    [[nodiscard]] virtual const std::vector<Race>& foundRaces() const = 0;
    /// racesChanged() follows even if the recording has not grown.
    virtual void lookForRaces() = 0;
    /// "rank 2's MPI_Recv at event 17 (tasks.c:41) raced: 2 other messages could have come"
    [[nodiscard]] virtual QString raceText(const Race& race) const = 0;
    [[nodiscard]] virtual QString noRacesText() const = 0;

    /// Goes to the next recorded race of the focus, or runs the job until one is found.
    virtual void stopAtNextRace() = 0;
    [[nodiscard]] virtual QString whyNotNextRace() const = 0;
    [[nodiscard]] virtual bool runsToNextRace() const = 0;
    /// Makes a new execution in which the race of `call` gets the message of `send`. `insteadOf` tells
    /// several races of one call apart by the send that each has matched.
    virtual void takeInstead(CallRef call, CallRef send, MaybeCall insteadOf = {}) = 0;
};

} // namespace stopline::replay
