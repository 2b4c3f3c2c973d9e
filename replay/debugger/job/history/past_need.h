#pragma once

#include "replay/model/timeline/timeline.h"
#include "replay/protocol/mark.h"

namespace stopline::replay {

/// The part of a rank's past that a move or a search needs. It is named by events and calls, which are the
/// same in every replay.
struct PastNeed {
    enum class Place : std::uint8_t {
        Events, ///< It is the events from `firstEvent` to `lastEvent`.
        Mark,   ///< It is the segment of `mark`.
        End,    ///< It is the end of the run.
    };
    enum class Extent : std::uint8_t {
        Moment, ///< One image is enough, if it shows that place.
        Past,   ///< The rank must be able to go back from there.
        Wide,   ///< The span has as much of the run around the place as a short wait gives.
        Onward, ///< The rank will run on from there.
    };

    RankId rank{0};
    Place place = Place::End;
    std::uint64_t firstEvent = 0;
    std::uint64_t lastEvent = 0;
    seek::Mark mark = {}; ///< Its hops must hold in the span.
    Extent extent = Extent::Moment;
    /// Unless it is zero, the span must begin before this segment.
    std::uint64_t beforeSegment = 0;
    /// A search needs the rank at its own place, if the span has that.
    bool showsPlace = false;
};

} // namespace stopline::replay
