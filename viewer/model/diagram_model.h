// The diagram's view of a timeline. Calls and messages are decoded when they are asked for. Only summaries of
// blocks of events, and short lists of marks that are always drawn, are stored.
#pragma once

#include "viewer/model/race_index.h"
#include "viewer/model/state_index.h"

#include <memory>

namespace stopline::viewer {

/// A message with the calls at its ends. A rank that is not known is -1.
struct TrackMessage {
    TrackCall send;
    TrackCall done; ///< This call completes the receive.
    std::int32_t sender = -1;
    std::int32_t receiver = -1;
    std::uint32_t sendCall = 0;
    std::uint32_t postCall = 0;
    std::uint32_t doneCall = 0;
    replay::MessageState state = replay::MessageState::Unreceived;
    bool hasSend = false;
    bool hasPost = false;
    bool hasDone = false;
    bool wildcard = false;
    bool filtered = false;
    /// It was received before it was sent, by more than the recorder's rounding explains.
    bool backwards = false;

    [[nodiscard]] bool matched() const {
        return state == replay::MessageState::Matched && hasSend && hasDone;
    }
    [[nodiscard]] std::int64_t from(Axis axis) const { return send.begin(axis); }
    [[nodiscard]] std::int64_t to(Axis axis) const { return done.end(axis); }
};

/// Gives the diagram the calls, messages and coordinates of a timeline. The diagram widget owns one, and so
/// does the debug adapter's DiagramService. It does not own the timeline, and sees new events only after
/// update(). Only one thread may use it, because even const functions fill the reader's buffers.
class DiagramModel {
  public:
    /// A view of the calls of one rank, which decodes them and returns them by value.
    class Calls {
      public:
        Calls(const DiagramModel& model, int rank) : m_model(&model), m_rank(rank) {}
        [[nodiscard]] std::size_t size() const { return m_model->track(m_rank).calls; }
        [[nodiscard]] bool empty() const { return size() == 0; }
        [[nodiscard]] TrackCall operator[](std::size_t index) const;
        [[nodiscard]] TrackCall front() const { return (*this)[0]; }
        [[nodiscard]] TrackCall back() const { return (*this)[size() - 1]; }
        [[nodiscard]] std::vector<TrackCall> read(std::size_t from, std::size_t to) const;

      private:
        const DiagramModel* m_model;
        int m_rank;
    };

    DiagramModel() = default;
    DiagramModel(const DiagramModel&) = delete; // the indexes point to the reader
    DiagramModel& operator=(const DiagramModel&) = delete;

    void setTimeline(const replay::Timeline* timeline);
    /// Takes in the events that the timeline has gained. The cost does not grow with the number of events.
    void update();
    /// Replaces the marks of races. setTimeline() drops them.
    void setRaces(std::vector<RaceMark> races);
    void setFilter(const replay::CallFilter& filter);
    [[nodiscard]] const replay::CallFilter& filter() const { return m_reader.filter(); }

    /// Computes the coordinates and summaries of an axis. Returns true when they are complete. A short
    /// history completes in one call, whatever the deadline.
    bool prepare(Axis axis, replay::Deadline deadline = {});
    [[nodiscard]] double progress(Axis axis) const;
    /// Returns false while logical time is incomplete.
    [[nodiscard]] bool hasCoordinates(Axis axis) const {
        return axis != Axis::Logical || (m_clock && m_clock->done());
    }
    /// The revision changes whenever a picture of the same view may change.
    [[nodiscard]] std::uint64_t revision() const { return m_revision; }
    [[nodiscard]] std::size_t bytes() const;

    [[nodiscard]] const replay::Timeline* timeline() const { return m_timeline; }
    [[nodiscard]] int ranks() const { return int(m_tracks.size()); }
    [[nodiscard]] Calls calls(int rank) const { return {*this, rank}; }
    [[nodiscard]] bool knows(replay::MaybeCall call) const;
    [[nodiscard]] std::span<const std::uint32_t> unfinishedCalls(int rank) const {
        return track(rank).unfinished;
    }
    /// Decodes the calls [from, to).
    [[nodiscard]] Aggregate summary(int rank, std::size_t from, std::size_t to) const;
    [[nodiscard]] const StateIndex& states(int rank, Axis axis) const {
        return track(rank).states[std::size_t(axis)];
    }
    [[nodiscard]] TrackMessage message(std::uint32_t index) const;
    /// Returns the unmatched messages in ascending order. If there are very many, it returns the first and
    /// the last few thousand.
    [[nodiscard]] std::span<const std::uint32_t> openMessages() const { return m_open; }
    /// Returns the first collectives that lack a member, or whose members disagree.
    [[nodiscard]] std::span<const std::uint32_t> troubledCollectives() const { return m_troubled; }
    [[nodiscard]] const RaceIndex& races() const { return m_races; }
    [[nodiscard]] bool empty() const { return m_callCount == 0; }
    [[nodiscard]] std::size_t callCount() const { return m_callCount; }

    /// These return the coordinates of a call's ends. An unfinished call ends at nowEdge().
    [[nodiscard]] static std::int64_t begin(const TrackCall& call, Axis axis) { return call.begin(axis); }
    [[nodiscard]] std::int64_t end(int rank, const TrackCall& call, Axis axis) const {
        return call.open() ? nowEdge(rank, axis) : call.end(axis);
    }
    /// Returns the end of a rank's recording. An unfinished call reaches a little beyond the last event of
    /// any rank, or of its own rank on the event axis.
    [[nodiscard]] std::int64_t nowEdge(int rank, Axis axis) const;
    /// Returns the greatest coordinate of anything recorded.
    [[nodiscard]] std::int64_t extent(Axis axis) const { return m_extent[std::size_t(axis)]; }
    /// Returns where a place lies. Event 0 is at the left end.
    [[nodiscard]] std::int64_t position(int rank, const replay::Place& place, Axis axis) const;
    [[nodiscard]] std::int64_t position(int rank, EventIndex event, Axis axis) const;

    /// Returns the call that covers a unit, else the most notable one within `slack` units.
    [[nodiscard]] std::optional<replay::CallRef> callNear(int rank, std::int64_t unit, std::int64_t slack,
                                                          Axis axis) const;
    /// These return the first event, and the first call that begins, at or after a unit.
    [[nodiscard]] EventIndex lowerEvent(int rank, std::int64_t unit, Axis axis) const;
    [[nodiscard]] std::size_t lowerCall(int rank, std::int64_t unit, Axis axis) const;
    /// Returns a lower bound for the number of calls in a view. It decodes nothing.
    [[nodiscard]] std::size_t leastCallsIn(int rank, const AxisView& view, Axis axis) const;

  private:
    using PerAxis = std::array<std::int64_t, kAxes.size()>;
    /// A rank as of the last update(); the timeline may have grown since.
    struct Track {
        EventIndex first;
        EventIndex last;
        std::uint32_t calls = 0;
        PerAxis firstAt{};
        PerAxis lastAt{};
        std::vector<std::uint32_t> unfinished;
        std::vector<StateIndex> states; ///< They are indexed by axis.
    };
    [[nodiscard]] const Track& track(int rank) const { return m_tracks[std::size_t(rank)]; }
    void updateTrack(int rank);
    void measure(Axis axis);
    void measureOverhang();
    void updateOpenMessages();
    [[nodiscard]] bool isTroubled(std::uint32_t collective) const;
    bool scanCollectives(replay::Deadline deadline);
    bool prepareClock(replay::Deadline deadline);

    const replay::Timeline* m_timeline = nullptr;
    std::unique_ptr<replay::LogicalClock> m_clock; ///< It is null until the logical axis is first used.
    EventReader m_reader;
    std::vector<Track> m_tracks;
    std::vector<std::uint32_t> m_open;
    std::vector<std::uint32_t> m_troubled;
    std::uint32_t m_scannedCollectives = 0;
    RaceIndex m_races;
    std::size_t m_callCount = 0;
    std::size_t m_nextToIndex = 0; ///< Ranks take turns.
    PerAxis m_extent{1, kUnitsPerEvent, kUnitsPerEvent};
    std::int64_t m_overhang = 1; ///< Unfinished calls reach this many nanoseconds beyond the last event.
    std::uint64_t m_revision = 0;
};

} // namespace stopline::viewer
