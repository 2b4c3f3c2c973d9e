// Selecting calls by their arguments and by their place in the run.
#pragma once

#include "replay/model/timeline/timeline.h"

#include <limits>

namespace stopline::replay {

/// A call passes if it meets every condition that is set. Waits, tests and starts pass with any of their
/// messages, and a receive with MPI_ANY_TAG passes with the tag that it got.
struct CallFilter {
    std::optional<std::uint64_t> comm{}; ///< This is a CommInfo::id.
    std::optional<std::int32_t> tag{};
    std::vector<RankId> ranks{}; ///< The ranks ascend. An empty list stands for all.

    friend bool operator==(const CallFilter&, const CallFilter&) = default;
    [[nodiscard]] bool checksArguments() const { return comm || tag; }
    [[nodiscard]] bool active() const { return checksArguments() || !ranks.empty(); }
    [[nodiscard]] bool hasRank(RankId rank) const;
    /// These two ignore `ranks`.
    [[nodiscard]] bool passes(const Message& message) const;
    [[nodiscard]] bool passes(const Timeline& timeline, CallRef call, DetailsId begin) const;
};

/// A part of the run: an interval of events on each rank. By default it is the whole run. It is a plain
/// value.
class RunRange {
  public:
    struct Events {
        EventIndex first{0};
        EventIndex end{0}; ///< The end is exclusive.
    };
    struct Calls {
        std::uint32_t first = 0;
        std::uint32_t end = 0;
    };

    RunRange() = default;
    /// `events` is indexed by rank. A default entry leaves its rank out.
    explicit RunRange(std::vector<Events> events) : m_events(std::move(events)) {}
    [[nodiscard]] static RunRange ofTime(const Timeline& timeline, TimeNs from, TimeNs to);
    /// The range must not be that of the whole run, which has no entries.
    void setEvents(RankId rank, Events events) { m_events.at(std::size_t(rank.value())) = events; }
    /// Says that the range is a time step or an iteration of this rank.
    void markAsStepOf(RankId rank) { m_stepRank = rank; }
    [[nodiscard]] std::optional<RankId> stepRank() const { return m_stepRank; }
    /// Counts only the part of a call that lies between these axis times.
    void clipTo(TimeNs from, TimeNs to);

    [[nodiscard]] Events events(const Timeline& timeline, RankId rank) const;
    /// Returns the calls that begin in the range, and the one in progress at its start.
    [[nodiscard]] Calls calls(const Timeline& timeline, RankId rank) const;
    [[nodiscard]] TimeNs clippedLength(TimeNs from, TimeNs to) const;

  private:
    std::vector<Events> m_events;
    std::optional<RankId> m_stepRank;
    TimeNs m_from = std::numeric_limits<TimeNs>::min();
    TimeNs m_to = std::numeric_limits<TimeNs>::max();
};

} // namespace stopline::replay
