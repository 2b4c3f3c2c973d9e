#pragma once

#include "replay/debugger/session/api/uses.h"
#include "replay/debugger/session/messages/message_system.h"
#include "replay/debugger/session/search/query_service.h"
#include "replay/debugger/session/search/run_service.h"
#include "replay/debugger/session/search/search_system.h"
#include "replay/debugger/session/search/trust/trust_monitor.h"

namespace stopline::replay {

/// The debugger of the papers: it runs a job, records it, and takes its ranks to any place. It works without
/// the analyses, which a Session adds. Each subsystem calls only those that are declared before it. All of
/// them belong to the main thread.
struct Debugger {
    Debugger();
    Debugger(const Debugger&) = delete;
    Debugger& operator=(const Debugger&) = delete;
    ~Debugger();

    /// Ends all processes. This may still emit events.
    void shutDown();

    Core core;
    RecordSystem record{core};
    StopSystem stops{core, record};
    JobSystem jobs{core, record, stops};
    ControlSystem control{core, record, stops, jobs};
    SearchSystem search{core, record, stops, control};
    TrustMonitor trust{core, record, stops.breakpoints, control.operation, search.verifier()};
    MessageSystem messages{core, record, stops, jobs, control};
    QueryService queries{core, record, stops, search};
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
                        .messages = messages.messageApi(),
                        .executions = jobs.executionApi,
                        .checkpoints = jobs.checkpoints,
                        .searches = search.searchApi(),
                        .origin = search.originApi(),
                        .races = messages.raceApi(),
                        .pastValues = search.pastValues(),
                        .queries = queries,
                        .run = run,
                        .saving = control.savingApi,
                        .savedRanks = &control.savedRanks,
                        .trust = &trust,
                        .timeSteps = [this]() -> TimeSteps& { return timeSteps(); }};

  private:
    [[nodiscard]] TimeSteps& timeSteps();

    /// It is the last member, because its tasks use the subsystems.
    std::unique_ptr<TimeSteps> m_timeSteps;
};

} // namespace stopline::replay
