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

/// Decodes a live rank's trace into the recording and reports what is wrong with it.
class TraceIntake : public QObject {
    Q_OBJECT
  public:
    TraceIntake(Core& core, CurrentRecording& recording, DepartureMonitor& departures);

    /// Takes in a piece of what the rank's image holds; `grown` is set when the timeline has grown. Returns
    /// whether that was all of it.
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
};

} // namespace stopline::replay
