#pragma once

#include <QObject>
#include <QString>

#include "replay/debugger/job/rank_process.h"
#include "replay/model/recording/recording.h"

#include <chrono>

namespace stopline::replay {

struct Core;
class CurrentRecording;
class DepartureMonitor;
class LaunchSettings;
class Notices;
class PartialLoader;

/// Decodes a live rank's trace into the recording and reports what is wrong with it. RecordSystem owns it.
class TraceIntake : public QObject {
    Q_OBJECT
  public:
    TraceIntake(Core& core, CurrentRecording& recording, DepartureMonitor& departures,
                const PartialLoader& loader);

    /// Takes in a piece of the rank's image, and sets `grown` if the timeline has grown. Returns true if
    /// nothing is left.
    bool take(RankProcess* rank, std::size_t most, std::chrono::microseconds budget, bool& grown);

  signals:
    void pieceTaken(stopline::RankId rank);

  private:
    void reportFault(RankProcess* rank, const QString& error);
    /// Reports processes that Stopline does not see.
    void sayOutside(const Recording::Outside& call);

    Notices& m_notices;
    const LaunchSettings& m_launch;
    CurrentRecording& m_recording;
    DepartureMonitor& m_departures;
    const PartialLoader& m_loader;
};

} // namespace stopline::replay
