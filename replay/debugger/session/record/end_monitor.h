#pragma once

namespace stopline::replay {

struct Core;
class CurrentRecording;
class DepartureMonitor;
class RankProcess;
class RankTable;

/// Records how each rank ends. A replay in which a rank ends differently is a departure. RecordSystem owns
/// it.
class EndMonitor {
  public:
    EndMonitor(Core& core, CurrentRecording& recording, DepartureMonitor& departures);

    /// Call when a rank has stopped or ended and its trace has been read.
    void check(const RankProcess* rank);

  private:
    const RankTable& m_ranks;
    CurrentRecording& m_recording;
    DepartureMonitor& m_departures;
};

} // namespace stopline::replay
