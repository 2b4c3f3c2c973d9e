#pragma once

#include "replay/model/summaries/call_filter.h"
#include "replay/model/summaries/logical_clock.h"
#include "viewer/model/aggregate.h"
#include "viewer/model/diagram_types.h"

namespace stopline::viewer {

/// An event on one axis, with the state of its rank until the next event.
struct StatePoint {
    std::int64_t at = 0;
    CallStyle state = CallStyle::Compute;
};

/// Decodes events of the timeline into the coordinates and styles of the diagram. DiagramModel owns it. Only
/// one thread may use it, because its const functions fill buffers.
class EventReader {
  public:
    explicit EventReader(const replay::Timeline* timeline = nullptr) : m_timeline(timeline) {}

    void setFilter(replay::CallFilter filter) { m_filter = std::move(filter); }
    [[nodiscard]] const replay::CallFilter& filter() const { return m_filter; }
    /// Without a clock, logical time equals the event number.
    void setClock(const replay::LogicalClock* clock) { m_clock = clock; }

    [[nodiscard]] std::int64_t position(RankId rank, EventIndex event, Axis axis) const;
    /// Calls that end after `last` count as unfinished.
    void readCalls(replay::CallRef first, EventIndex last, std::span<TrackCall> calls) const;
    /// The result is valid until the next call. Calls that the filter rejects count as time outside MPI.
    [[nodiscard]] std::span<const StatePoint> readStates(RankId rank, EventIndex first, std::size_t count,
                                                         Axis axis) const;

  private:
    struct Kind {
        bool known = false;
        bool begin = false;
        bool post = false;
        CallStyle style = CallStyle::Other;
        Severity severity = Severity::Compute;
        std::uint8_t pollMode = 0;
        bool gaveUp = false; ///< This is the end of a poll that has not succeeded.
    };
    [[nodiscard]] Kind kindOf(RankId rank, DetailsId id) const;
    [[nodiscard]] Kind classify(RankId rank, DetailsId id) const;
    /// Returns the length of a failed poll without a stop after its last try, which the axis counts as part
    /// of it.
    [[nodiscard]] TimeNs lengthOfFailedPoll(RankId rank, EventIndex end, TimeNs onAxis) const;
    void load(RankId rank, EventIndex first, std::size_t count) const;

    const replay::Timeline* m_timeline;
    const replay::LogicalClock* m_clock = nullptr;
    replay::CallFilter m_filter;
    mutable std::vector<std::vector<Kind>> m_kinds; ///< They are indexed by rank and details.
    mutable std::vector<replay::AxisEvent> m_events;
    mutable std::vector<StatePoint> m_states;
};

} // namespace stopline::viewer
