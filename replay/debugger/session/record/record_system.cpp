#include "replay/debugger/session/record/record_system.h"

namespace stopline::replay {

RecordSystem::RecordSystem(Core& core)
    : sources(core, recording, opener), valueLogs(core, recording, opener), io(core, recording),
      launchFiles(core), history(core), selection(core, recording), order(core, recording),
      departures(core, recording, sources, order), executions(core, recording, sources, io, departures),
      loader(core, recording, selection), m_core(core), m_intake(core, recording, departures, loader),
      follower(core, recording, departures, m_intake, loader),
      recordingApi(recording, opener, sources, valueLogs, order, follower, loader),
      m_ends(core, recording, departures), m_trimmer(core, recording, selection, executions, follower) {
    QObject::connect(&core.job, &JobScope::begun, &m_trimmer, [this](const JobStart& how) { beginJob(how); });
    QObject::connect(&m_intake, &TraceIntake::pieceTaken, &m_trimmer, &EventTrimmer::check);
    QObject::connect(&loader, &PartialLoader::keptEventsLoaded, &m_trimmer, [this] {
        if (const std::optional<RankId> late = recording.timeline().startsLate()) {
            m_trimmer.check(*late);
        }
    });
}

void RecordSystem::beginJob(const JobStart& how) {
    executions.setOutcome({});
    how.replay ? launchFiles.warnOfChanges() : launchFiles.note(m_core.launch.next());
    io.clearOutput();
    follower.forget();
    if (how.replay) {
        m_trimmer.flush(); // the order logs are built from the trimmed timeline
    }
    recording.edit().beginExecution();
    follower.setComparing(departures.compares());
}

void RecordSystem::onStopping(const RankProcess* rank) {
    departures.checkValues(rank);
    m_ends.check(rank);
}

void RecordSystem::onEnding(const RankProcess* rank) {
    m_trimmer.flushFor(rank->rank());
    m_ends.check(rank);
}

void RecordSystem::onBranched() {
    for (const RankProcess* rank : m_core.ranks.liveProcesses()) {
        m_ends.check(rank);
    }
}

void RecordSystem::onJobOver() {
    m_trimmer.flush();
    departures.sayCompared();
    history.close();
}

} // namespace stopline::replay
