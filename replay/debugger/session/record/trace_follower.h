#pragma once

#include <QElapsedTimer>
#include <QObject>
#include <QPointer>
#include <QTimer>

#include "replay/debugger/job/rank_process.h"

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

namespace stopline::replay {

struct Core;
class CurrentRecording;
class DepartureMonitor;
class GatheredSignals;
class PartialLoader;
class RankTable;
class RewindControl;
class SessionEvents;
class TraceIntake;

/// Fetches the traces of the live ranks without stopping them, and takes them in a few milliseconds at a time
/// so that the window never waits. It fetches nothing during a rewind. RecordSystem owns it.
class TraceFollower : public QObject {
    Q_OBJECT
  public:
    TraceFollower(Core& core, const CurrentRecording& recording, DepartureMonitor& departures,
                  TraceIntake& intake, PartialLoader& loader);

    /// While on, running ranks are read about twice a second.
    void setOn(bool on);
    [[nodiscard]] bool on() const { return m_on; }
    /// While on, replaying ranks are read more often, to find a departure early.
    void setComparing(bool on);
    /// While on, all running ranks are read that often, and watched() is emitted.
    void setWatching(bool on);
    /// While paused, setOn() has no effect, so that an analysis of the timeline can finish.
    void setPaused(bool paused) { m_paused = paused; }
    /// Reads all ranks once. Calls `done` when their events so far are in the timeline.
    void refresh(std::function<void()> done);
    /// Reads one rank.
    void lookAt(RankId rank);
    /// Updates the running ranks after a stop, once for stops that come together.
    void lookSoon();
    /// Takes in what has been fetched of a rank, even during a rewind. In a small job, `done` may be called
    /// at once.
    void takeIn(RankProcess* rank, std::function<void()> done);
    /// Calls `done` when nothing is left to take in.
    void whenTaken(std::function<void()> done);
    /// Drops fetches for a recording that is being replaced. Requests of takeIn() carry over.
    void forget();

  signals:
    void watched();

  private:
    static constexpr int kPeriodMs = 500;
    static constexpr int kComparingMs = 100;
    static constexpr std::size_t kEventsAtOnce = 1 << 15;
    struct Pending {
        QPointer<RankProcess> rank;
        std::vector<std::function<void()>> done;
        bool isAnnounced = false; ///< rankChanged() follows the last event.
    };
    void setTimer();
    void tick();
    /// Returns false if there is no rank to ask.
    bool fetch(const std::function<bool(RankProcess*)>& which);
    /// During a load, keeps the request until the pending traces are taken in, and returns true. A running
    /// rank would otherwise make each load outdated before it ends.
    bool postpones(std::function<void()> request);
    void takeSoon();
    /// True if the pending events are of running ranks, and nobody waits for them.
    [[nodiscard]] bool onlyFollows() const;
    void takeSome();
    void finished();

    SessionEvents& m_events;
    GatheredSignals& m_gathered;
    const RankTable& m_ranks;
    const RewindControl& m_rewind;
    const CurrentRecording& m_recording;
    DepartureMonitor& m_departures;
    TraceIntake& m_intake;
    PartialLoader& m_loader;

    bool m_on = false;
    bool m_paused = false;
    bool m_comparing = false;
    bool m_watching = false;
    bool m_taking = false;
    bool m_lookPending = false;
    int m_fetching = 0;
    std::uint64_t m_generation = 0;   ///< Answers for an earlier recording are dropped.
    std::map<int, Pending> m_pending; ///< The events of these ranks are fetched, and not fully taken in.
    int m_lastTaken = -1;             ///< This pending rank had the last turn.
    std::vector<std::function<void()>> m_whenTaken;
    std::vector<std::function<void()>> m_waiting;
    std::vector<std::function<void()>> m_postponed;
    QTimer m_timer;
    QTimer m_rest;
    QElapsedTimer m_told;
    bool m_untold = false; ///< The timeline has grown since the last timelineChanged().
};

} // namespace stopline::replay
