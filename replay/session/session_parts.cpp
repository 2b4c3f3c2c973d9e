#include "replay/session/session_parts.h"

#include "replay/job/rank_process.h"
#include "replay/recording/recording.h"
#include "replay/rewind/checkpoint_rewinder.h"
#include "replay/session/session_types.h"

#include <QObject>
#include <QString>

#include <functional>
#include <utility>
#include <vector>

namespace stopline::replay {

SessionParts::SessionParts() {
    addRewinders();
    connectJob();
    connectRanks();
    connectRecording();
    connectRaceSearch();
}

SessionParts::~SessionParts() {
    shutDown();
}

void SessionParts::shutDown() {
    rewind.reset();
    jobControl.shutDown();
    jobFiles.close();
}

void SessionParts::addRewinders() {
    ReExecution::Services services;
    services.recording = [this]() -> const Recording& { return recording.get(); };
    services.restartJob = [this](const std::vector<Target>& to) {
        restartGuard.announce(rewind.fallbackReasons().value(0), to);
        jobControl.start({true, to, [this] { order.sayThreads(); }});
    };
    services.close = [this](std::vector<Target> to) { return planner.closed(std::move(to)); };
    services.mayRestart = [this] { return restartGuard.allows(); };
    services.clearBreakpoints = [this](RankProcess* rank, std::function<void()> done) {
        breakpoints.clearFrom(rank, std::move(done));
    };
    rewind.add(std::make_unique<ReExecution>(ranks, services));
    rewind.add(std::make_unique<CheckpointRewinder>(ranks, pasts, std::move(services)));
}

void SessionParts::beginJob(const JobStart& how) {
    starter.beginJob(!how.targets.empty());
    targets.beginJob();
    trails.beginJob();
    origin.clear();
    locator.beginJob();
    checkpoints.beginJob();
    notices.beginJob(how.replay);
    runToLine.reset();
    const bool compared = how.replay && !ranks.alone(); // a rank that runs alone compares itself with its log
    departures.reset(compared);
    executions.setOutcome({});
    exits.beginJob();
    assignments.beginJob(how.replay);
    jobFiles.noteExecution(executions.shown().number, executions.shown().chosen.has_value());
    if (how.replay) {
        launchFiles.warnOfChanges();
    } else {
        values.clear();
        launchFiles.note(launch.next());
    }
    io.beginJob(how.replay);
    breakpoints.beginJob();
    follower.forget();
    if (how.replay) {
        trimmer.flush(); // the order logs are built from the trimmed timeline
    }
    recording.edit().beginExecution();
    follower.setComparing(compared);
}

void SessionParts::connectJob() {
    QObject::connect(&jobCommands, &JobCommands::killing, &external, &ExternalJob::close);
    QObject::connect(&jobControl, &JobControl::starting, [this](const JobStart& how) { beginJob(how); });
    QObject::connect(&jobControl, &JobControl::configuring, [this](RankId rank, agent::RankConfig& config) {
        assignments.configure(rank, config);
        checkpoints.configure(config);
        if (order.configure(rank, config)) {
            departures.giveValues(rank, config);
        }
    });
    QObject::connect(&jobControl, &JobControl::sized, [this](int count) {
        setup.resize(count);
        breakpoints.warnOfMissingRanks();
    });
    QObject::connect(&jobControl, &JobControl::spawned, &setup, &RecordingSetup::addJob);
    QObject::connect(&jobControl, &JobControl::rankAdded, &assignments, &AssignmentLog::watch);
    QObject::connect(&jobControl, &JobControl::rankAdded, &jobFiles, &JobFiles::watch);
    QObject::connect(&jobControl, &JobControl::rankAdded, &router, &RankRouter::addLive);
    QObject::connect(&jobControl, &JobControl::rankAdded, &checkpoints, &CheckpointKeeper::watch);
    QObject::connect(&assignments, &AssignmentLog::changedLive, &trails, &StopTrails::noteAssignment);
    QObject::connect(&jobControl, &JobControl::ending, [this] { starter.endJob(); });
    QObject::connect(&jobControl, &JobControl::over, [this] {
        trimmer.flush();
        departures.sayCompared();
        history.close();
    });
}

void SessionParts::connectRanks() {
    QObject::connect(&inspector, &VariableInspector::assigned, &assignments, &AssignmentLog::add);
    QObject::connect(&inspector, &VariableInspector::assigned, &jobFiles, &JobFiles::noteAssignment);
    QObject::connect(&ranks, &RankTable::currentChanged, [this](RankId rank, RankProcess* previous) {
        breakpoints.leaveProcess(rank, previous);
        targets.leaveProcess(rank);
        inspector.selectFrame(rank, std::nullopt);
        locator.forget(rank);
        router.onCurrentChanged(rank);
    });
    QObject::connect(&stopHandler, &StopHandler::stopping, [this](RankProcess* rank) {
        inspector.selectFrame(rank->rank(), std::nullopt);
        breakpoints.onStopped(rank);
        departures.checkValues(rank);
        ends.check(rank);
    });
    QObject::connect(&stopHandler, &StopHandler::ending, &trimmer, &HistoryTrimmer::flush);
    QObject::connect(&stopHandler, &StopHandler::ending, [this](RankProcess* rank) { ends.check(rank); });
    QObject::connect(&tracker, &CommandTracker::commandFinished, [this] { follower.refresh([] {}); });
    QObject::connect(&tracker, &CommandTracker::stopShown, &targets, &RankTargets::askDetails);
}

void SessionParts::connectRecording() {
    QObject::connect(&findings, &FindingMonitor::problem,
                     [this](const QString& text) { notices.say(Severity::Warning, text); });
    QObject::connect(&intake, &TraceIntake::pieceTaken, &trimmer, &HistoryTrimmer::check);
    QObject::connect(&departures, &DepartureMonitor::departed,
                     [this](const Departure& found, const QString& text, const QString& remedy) {
                         departureHandler.handle(found, text, remedy);
                         assignments.onBranched();
                         jobFiles.noteBranch(executions.shown().number);
                         for (const RankProcess* rank : ranks.liveProcesses()) {
                             ends.check(rank);
                         }
                     });
    QObject::connect(&setup, &RecordingSetup::discarding, [this] {
        order.cancel();
        follower.forget();
        notices.withdraw();
        launch.setRecorded(launch.next());
        origin.clear();
        opener.close();
        breakpoints.setHitCounts({});
    });
    QObject::connect(&setup, &RecordingSetup::switched, [this] {
        notices.withdraw();
        origin.clear();
        departures.reset(false);
    });
    QObject::connect(&importer, &RecordingImporter::previewing, &follower, &TraceFollower::forget);
    QObject::connect(&importer, &RecordingImporter::installing, &follower, &TraceFollower::forget);
    QObject::connect(&importer, &RecordingImporter::installing, [this](const LoadedRecording& loaded) {
        jobFiles.useRecording(loaded);
        assignments.beginJob(false);
    });
    QObject::connect(&importer, &RecordingImporter::openedAlone,
                     [this](RankId rank) { focus.setShown(rank); });
    QObject::connect(&importer, &RecordingImporter::replayPrepared,
                     [this] { executions.setEnd(outcome.ofRanks()); });
}

void SessionParts::connectRaceSearch() {
    QObject::connect(&jobControl, &JobControl::aboutToStart, &raceExplorer, &RaceExplorer::endSearch);
    QObject::connect(&jobCommands, &JobCommands::killing, &raceExplorer, &RaceExplorer::endSearch);
    QObject::connect(&runControl, &RunControl::pausing, &raceExplorer, &RaceExplorer::endSearch);
    QObject::connect(&operation, &RewindOperation::aboutToMove, &raceExplorer, &RaceExplorer::endSearch);
    QObject::connect(&switcher, &ExecutionSwitcher::aboutToSwitch, &raceExplorer, &RaceExplorer::endSearch);
}

} // namespace stopline::replay
