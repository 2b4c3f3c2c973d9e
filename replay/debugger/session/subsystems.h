#pragma once

#include "replay/debugger/session/analysis/analysis_system.h"
#include "replay/debugger/session/api/uses.h"
#include "replay/debugger/session/search/query_service.h"
#include "replay/debugger/session/search/run_service.h"
#include "replay/debugger/session/search/search_system.h"
#include "replay/debugger/session/search/trust/trust_monitor.h"

namespace stopline::replay {

/// The subsystems of a session. Each one calls only those that are declared before it.
struct Subsystems {
    Subsystems() = default;
    Subsystems(const Subsystems&) = delete;
    Subsystems& operator=(const Subsystems&) = delete;
    ~Subsystems() { shutDown(); }

    /// A session for a search's own use.
    std::shared_ptr<const Implementations> createOther() {
        const auto systems = std::make_shared<Subsystems>();
        trust.followGoodRun(systems->trust);
        return {systems, &systems->api};
    }

    /// Ends all processes. This may still emit events.
    void shutDown() {
        emit queries.closing();
        control.savingApi.cancelSave();
        core.rewind.reset();
        jobs.shutDown();
    }

    Core core;
    RecordSystem record{core};
    StopSystem stops{core, record};
    JobSystem jobs{core, record, stops};
    ControlSystem control{core, record, stops, jobs};
    SearchSystem search{core, record, stops, control, [this] { return createOther(); }};
    TrustMonitor trust{core, record, stops.breakpoints, control.operation, search.verifier()};
    AnalysisSystem analysis{core, record, stops, jobs, control, search};
    QueryService queries{core, record, stops, search, [this] { return createOther(); }};
    RunService run{core.ranks, record, jobs.files()};

    Implementations api{.events = core.events,
                        .notices = core.notices,
                        .ranks = stops.rankApi,
                        .groups = core.groups,
                        .job = jobs.jobApi,
                        .control = control.controlApi,
                        .travel = control.travelApi,
                        .history = record.history,
                        .breakpoints = stops.breakpoints,
                        .inspector = stops.inspector,
                        .threads = stops.threads,
                        .recording = record.recordingApi,
                        .stoplines = record.selection,
                        .messages = analysis.messageApi(),
                        .executions = jobs.executionApi,
                        .checkpoints = jobs.checkpoints,
                        .searches = search.searchApi(),
                        .origin = search.originApi(),
                        .races = analysis.raceApi(),
                        .findings = analysis.findingApi(),
                        .comparison = search.comparisonApi(),
                        .pastValues = search.pastValuesApi(),
                        .memory = analysis.memoryApi(),
                        .queries = queries,
                        .run = run,
                        .saving = control.savingApi};
};

} // namespace stopline::replay
