// The begin and the end of MPI. Part of wrappers.h.
#pragma once

#include "tracelib/preload/entry/wrappers/wrappers.h"
#include "tracelib/preload/features/loader/loader_events.h"
#include "tracelib/preload/logs/values/values.h"
#include "tracelib/preload/rank/mpi/mpi_sessions.h"

namespace stopline::preload {

/// Makes this process the rank if it is to be one; false: the call is not traced.
bool startRecording();
/// After a successful MPI_Init: ranks, communicators, thread level, the guard against leaving without
/// Finalize.
void becomeLive();

template <FunctionId F, typename Call>
int tracedInit(const Args&, CodeAddress site, Call call) {
    Frame frame(F, site);
    frame.begin([](DetailsView&) {}, trace::Gate::Init);
    const bool twins = ordering.forced.concerns(frame.event()) && ordering.forced.makesTwin(frame.event());
    muteLoaderEvents();
    const int code = call();
    unmuteLoaderEvents();
    frame.finished();
    if (code == MPI_SUCCESS) {
        becomeLive();
        if (twins) {
            ordering.marked.begin();
        }
    }
    frame.end(
        code, [](DetailsView&) {}, trace::Gate::InitEnd);
    return code;
}

template <FunctionId F, typename Call>
int tracedFinalize(const Args&, CodeAddress site, Call call) {
    Frame frame(F, site);
    frame.begin([](DetailsView&) {});
    if (valueLog.hashesSent) {
        sent.compare();
        sent.mark();
        holdIfWanted(frame.event()); // here it can still be looked at why data differ
    }
    rank.phase = Phase::Ending;
    mpi.freed.pollForTheLastTime();
    ordering.controls.end();
    ordering.marked.end();
    const int code = call();
    frame.finished();
    rank.phase = Phase::Finalized;
    frame.end(MPI_SUCCESS);
    ordering.online.finish();
    rank.recording.store(false, std::memory_order_relaxed);
    setState(trace::RankState::Finalized);
    return code;
}

/// At a communicator from a group, outside of a recording: starts one for a program that has only sessions.
bool startSessionRecording();

template <FunctionId F, typename Call>
int tracedSessionEnd(const Args& a, CodeAddress site, Call call) {
    return a.session != nullptr && mpiSessions.isLast(*a.session) ? tracedFinalize<F>(a, site, call)
                                                                  : tracedService<F>(a, site, call);
}

} // namespace stopline::preload
