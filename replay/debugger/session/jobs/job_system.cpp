#include "replay/debugger/session/jobs/job_system.h"

#include "replay/debugger/job/stored/selected_ranks.h"
#include "replay/debugger/session/api/saved_rank_api.h"
#include "replay/protocol/restore_fault.h"

namespace stopline::replay {

namespace {

/// If the rank cannot be restored, ReExecution starts again with the others.
void dropIfUnrestored(const RankProcess& rank, RankTable& ranks, LaunchSpec& spec, SavedRankApi& saved) {
    QObject::connect(rank.link(), &agent::AgentLink::fault, &ranks,
                     [&ranks, &spec, &saved, id = rank.rank()](const QString& code) {
                         if (code == QLatin1StringView(agent::kUnrestoredCode) && spec.alone &&
                             ranks.isLone(id) && ranks.loneRanks().size() > 1) {
                             std::vector<LoneRank> others = ranks.loneRanks();
                             std::erase_if(others, [id](const LoneRank& one) { return one.rank == id; });
                             spec = std::make_shared<SelectedRanks>(spec.alone, others)->launch();
                             ranks.setLoneRanks(others);
                             saved.noteUnrestorable(id);
                         }
                     });
}

} // namespace

JobSystem::JobSystem(Core& core, RecordSystem& record, StopSystem& stops)
    : m_files(core, record), outcome(core, record, stops), checkpoints(core, record),
      setup(core, record, stops), m_external(core, stops, setup), m_importer(core, record, setup),
      jobControl(core, record, outcome, m_importer, m_files),
      switcher(core, record, stops, outcome, setup, m_importer, jobControl),
      jobApi(core, record, stops, m_files, m_external, m_importer, jobControl), executionApi(record, outcome),
      m_departureHandler(core, record, switcher) {
    connectJob(core, record, stops);
    connectRecording(core, record, stops);
}

void JobSystem::shutDown() {
    jobControl.shutDown();
    m_files.close();
}

void JobSystem::setRestorer(const std::function<void(const std::vector<Target>&)>& goTo) {
    QObject::connect(&m_importer, &RecordingImporter::restorable, goTo);
}

void JobSystem::connectJob(Core& core, RecordSystem& record, StopSystem& stops) {
    QObject::connect(&core.job, &JobScope::begun, &m_files, [this, &record] {
        const ExecutionHead& head = record.executions.shown();
        m_files.noteExecution(head.number, head.chosen.has_value());
    });
    QObject::connect(&jobControl, &JobControl::configuring,
                     [this, &record, &stops](RankId rank, agent::RankConfig& config) {
                         stops.assignments.configure(rank, config);
                         stops.starter.configure(config);
                         checkpoints.configure(config);
                         if (record.order.configure(rank, config)) {
                             record.departures.giveValues(rank, config);
                         }
                     });
    QObject::connect(&jobControl, &JobControl::sized, [this, &stops](int count) {
        setup.resize(count);
        stops.breakpoints.warnOfMissingRanks();
    });
    QObject::connect(&jobControl, &JobControl::spawned, &setup, &RecordingSetup::addJob);
    QObject::connect(&jobControl, &JobControl::rankAdded, [this, &core, &record, &stops](RankProcess* rank) {
        dropIfUnrestored(*rank, core.ranks, record.recording.execution().spec, *m_savedRanks);
        stops.assignments.watch(rank);
        m_files.watch(rank);
        stops.router.addLive(rank);
        checkpoints.watch(rank);
        record.loader.watch(rank);
    });
    QObject::connect(&jobControl, &JobControl::ending, [&record, &stops] {
        stops.starter.endJob();
        record.loader.releaseJob();
    });
    QObject::connect(&jobControl, &JobControl::losingRanks, &record.loader, &PartialLoader::releaseJob);
    QObject::connect(&jobControl, &JobControl::over, [&record] { record.onJobOver(); });
    QObject::connect(&stops.inspector, &VariableInspector::assigned, &m_files, &JobFiles::noteAssignment);
}

void JobSystem::connectRecording(Core& core, RecordSystem& record, StopSystem& stops) {
    QObject::connect(
        &record.departures, &DepartureMonitor::departed, &m_files,
        [this, &record, &stops](const Departure& found, const CancelReason& why, const QString& remedy) {
            m_departureHandler.handle(found, why, remedy);
            stops.assignments.onBranched();
            m_files.noteBranch(record.executions.shown().number);
            record.onBranched();
        });
    QObject::connect(&m_importer, &RecordingImporter::previewing, &record.follower, &TraceFollower::forget);
    QObject::connect(&m_importer, &RecordingImporter::installing,
                     [this, &record, &stops](const LoadedRecording& loaded) {
                         record.follower.forget();
                         m_files.useRecording(loaded);
                         stops.assignments.clear();
                     });
    QObject::connect(&m_importer, &RecordingImporter::openedAlone,
                     [&core](RankId rank) { core.focus.setShown(rank); });
    QObject::connect(&m_importer, &RecordingImporter::replayPrepared,
                     [this, &record] { record.executions.setEnd(outcome.ofRanks()); });
}

} // namespace stopline::replay
