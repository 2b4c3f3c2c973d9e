#include "replay/debugger/session/jobs/job_service.h"

#include "replay/debugger/session/jobs/external_job.h"
#include "replay/debugger/session/jobs/job_control.h"
#include "replay/debugger/session/jobs/job_files.h"
#include "replay/debugger/session/jobs/recording_importer.h"
#include "replay/debugger/session/stops/stop_system.h"

namespace stopline::replay {

JobService::JobService(Core& core, RecordSystem& record, StopSystem& stops, JobFiles& files,
                       ExternalJob& external, RecordingImporter& importer, JobControl& jobControl)
    : m_core(core), m_record(record), m_stops(stops), m_files(files), m_external(external),
      m_importer(importer), m_jobControl(jobControl) {}

void JobService::setLaunch(const LaunchSpec& spec) {
    m_core.launch.setNext(spec);
    m_importer.leave();
    emit m_core.events.verbsChanged();
}

const LaunchSpec& JobService::launch() const {
    return m_core.launch.next();
}

void JobService::setChecks(bool on) {
    LaunchSpec next = launch();
    next.alsoNoted = on ? next.alsoNoted | trace::kNoteChecks : next.alsoNoted & ~trace::kNoteChecks;
    m_core.launch.setNext(next);
}

void JobService::setStopAtFirstLine() {
    m_stops.starter.setStopAtFirstLine();
}

void JobService::setStopAtStart(bool stop) {
    m_stops.starter.setStopAtStart(stop);
}

void JobService::setRewindSettings(const RewindSettings& settings) {
    m_core.pasts.setSettings(settings);
}

void JobService::setReplayBy(ReplayBy how) {
    m_record.order.setReplayBy(how);
}

void JobService::setHistoryBytes(quint64 most) {
    m_record.recording.setHistoryBytes(most);
}

void JobService::setHistoryEvents(quint64 most) {
    m_record.recording.setHistoryEvents(most);
}

std::uint32_t JobService::launches() const {
    return m_jobControl.launches();
}

QString JobService::gdbPath() const {
    return m_core.launch.installation().gdb;
}

void JobService::setReplayOptions(const AloneOptions& alone, const LauncherChoice& launcher) {
    m_importer.setAlone(alone);
    m_importer.setLauncher(launcher);
}

void JobService::openRecording(const QString& file) {
    if (!m_core.ranks.alive()) {
        m_jobControl.end(); // one that keeps its checkpoints
    }
    m_importer.open(file);
}

void JobService::openExternal(const ExternalRanks& ranks) {
    m_external.open(ranks);
}

void JobService::closeFiles() {
    m_files.close();
}

QByteArray JobService::output(RankId rank) const {
    return m_record.io.output(rank);
}

void JobService::writeInput(const QByteArray& bytes) {
    m_record.io.writeInput(bytes);
}

} // namespace stopline::replay
