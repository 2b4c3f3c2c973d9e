#pragma once

#include "replay/debugger/job/launch/external_ranks.h"
#include "replay/debugger/job/launch/replay_launch.h"
#include "replay/debugger/job/launch_spec.h"
#include "replay/debugger/rewind/rewind_settings.h"
#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/model/order/replay_by.h"

namespace stopline::replay {

/// What the session debugs: a program to launch, a recording, or ranks that it did not start.
class JobApi : public Interface {
  public:
    /// Applies to the next Run or Restart. Closes a recording file that is shown.
    virtual void setLaunch(const LaunchSpec& spec) = 0;
    [[nodiscard]] virtual const LaunchSpec& launch() const = 0;
    /// Turns the checks of the next Run on or off.
    virtual void setChecks(bool on) = 0;
    /// If it is set, Run stops all ranks before main.
    virtual void setStopAtStart(bool stop) = 0;
    /// Moves that stop from a Python script's MPI_Init to its first line, until setStopAtStart() is called
    /// again.
    virtual void setStopAtFirstLine() = 0;
    virtual void setRewindSettings(const RewindSettings& settings) = 0;
    virtual void setReplayBy(ReplayBy how) = 0;
    /// The limit on events of all ranks together; 0 means none.
    virtual void setHistoryEvents(quint64 most) = 0;
    /// The limit on the memory of those events, in bytes.
    virtual void setHistoryBytes(quint64 /*most*/) {}
    /// The number of jobs that have been started.
    [[nodiscard]] virtual std::uint32_t launches() const = 0;
    [[nodiscard]] virtual QString gdbPath() const = 0;

    /// Says how to replay the next file that is opened.
    virtual void setReplayOptions(const AloneOptions& alone, const LauncherChoice& launcher) = 0;
    /// Reads the file in the background. SessionEvents::operationFinished() tells the result.
    virtual void openRecording(const QString& file) = 0;
    /// Attaches to processes, or opens core files. There must be no job.
    virtual void openExternal(const ExternalRanks& ranks) = 0;
    /// Completes the job's files. Call it before leaving without destructors.
    virtual void closeFiles() = 0;

    /// Both streams of a rank in this execution. Rank -1 is the launcher.
    [[nodiscard]] virtual QByteArray output(RankId rank) const = 0;
    /// An empty array ends the input, as in a read.
    virtual void writeInput(const QByteArray& bytes) = 0;
};

} // namespace stopline::replay
