#pragma once

#include "replay/debugger/session/api/job_api.h"

namespace stopline::replay {

struct Core;
class ExternalJob;
class JobControl;
class JobFiles;
class RecordingImporter;
class RecordSystem;
class StopSystem;

/// Implements JobApi by forwarding to the parts of several subsystems. JobSystem owns it.
class JobService final : public JobApi {
  public:
    JobService(Core& core, RecordSystem& record, StopSystem& stops, JobFiles& files, ExternalJob& external,
               RecordingImporter& importer, JobControl& jobControl);

    void setLaunch(const LaunchSpec& spec) override;
    const LaunchSpec& launch() const override;
    void setChecks(bool on) override;
    void setStopAtStart(bool stop) override;
    void setStopAtFirstLine() override;
    void setRewindSettings(const RewindSettings& settings) override;
    void setReplayBy(ReplayBy how) override;
    void setHistoryEvents(quint64 most) override;
    void setHistoryBytes(quint64 most) override;
    std::uint32_t launches() const override;
    QString gdbPath() const override;
    void setReplayOptions(const AloneOptions& alone, const LauncherChoice& launcher) override;
    void openRecording(const QString& file) override;
    void openExternal(const ExternalRanks& ranks) override;
    void closeFiles() override;
    QByteArray output(RankId rank) const override;
    void writeInput(const QByteArray& bytes) override;

  private:
    Core& m_core;
    RecordSystem& m_record;
    StopSystem& m_stops;
    JobFiles& m_files;
    ExternalJob& m_external;
    RecordingImporter& m_importer;
    JobControl& m_jobControl;
};

} // namespace stopline::replay
