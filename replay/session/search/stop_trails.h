#pragma once

#include "gdbmi/protocol/seek_protocol.h"
#include "replay/job/rank_process.h"
#include "replay/session/api/session_types.h"
#include "replay/session/core/job_scope.h"

#include <deque>

namespace stopline::replay {

class BreakpointTable;
struct Core;
class CurrentRecording;
class PastProcesses;
class RankTable;
class RecordSystem;
class RewindControl;
class StopSystem;

/// Notes how the ranks came to their stops in this job, so that the seeker can find each stop in a replay. A
/// step or a breakpoint stops at the first visit of an address, which identifies the stop exactly.
class StopTrails : public QObject {
  public:
    StopTrails(Core& core, RecordSystem& record, StopSystem& stops);

    /// The checkpoint of the rank's present stop, which has this number, will contain an assignment.
    void noteAssignment(RankId rank, quint64 stop);
    /// Of a stopped process.
    void trailOf(RankProcess* rank, const ResultHandler<seek::Trail>& handler) const;
    /// Of a live process, also while its rank is in the past. For one that runs, the trail lies beyond its
    /// log.
    void liveTrailOf(RankProcess* live, const ResultHandler<seek::Trail>& handler) const;
    /// Makes a result of the seeker a stop that a rewind can go to.
    [[nodiscard]] Target targetOf(const seek::Spot& spot, StopWhy why);

  private:
    struct Stop {
        const Stop* previous = nullptr; ///< in the same segment
        seek::Moment known = {};
        seek::Clue clue = {}; ///< without an address, the stop is at `known`
        int unanswered = 0;   ///< questions to gdb that the clue needs
        bool broken = false;
        bool crashed = false;
    };

    void onRemembered(RankId rank, const Target& target, bool byRewind);
    [[nodiscard]] seek::Moment momentInCall(const RankProcess& rank) const;
    void describe(RankProcess* rank, const Stop& at, const ResultHandler<seek::Trail>& handler) const;
    void collectClue(RankProcess& rank, Stop& stop);
    [[nodiscard]] static seek::Trail trailTo(const Stop& stop);
    void provideCheckpoint(RankId rank, const Target& target,
                           const std::function<void(const QString&)>& done) const;

    const RankTable& m_ranks;
    const RewindControl& m_rewind;
    const PastProcesses& m_pasts;
    const CurrentRecording& m_recording;
    const BreakpointTable& m_breakpoints;

    struct JobState {
        std::shared_ptr<std::deque<Stop>> stops =
            std::make_shared<std::deque<Stop>>(); ///< late answers keep it
        std::map<quint64, Stop*> numbered;
        std::map<RankId, Stop*> current;
        std::map<RankId, Stop*> live; ///< the last stop of each live process
        bool used = false;            ///< the seeker has found a stop in this job
    };
    PerJob<JobState> m_job;
};

} // namespace stopline::replay
