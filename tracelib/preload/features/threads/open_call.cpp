#include "tracelib/preload/features/threads/open_call.h"

#include "tracelib/format/control/open_calls.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/logs/data/probe.h"
#include "tracelib/preload/logs/data/segment_gate.h"

extern "C" {
// NOLINTNEXTLINE(readability-identifier-naming): the verifier looks it up
__attribute__((used)) constinit stopline::trace::OpenCalls stopline_open_calls{};
}

namespace stopline::preload {

namespace {

constinit bool mpiKnowsTypes = false;

} // namespace

OpenCall::OpenCall(const LoggedCall* call) {
    if (call != nullptr && call->begun && segmentGate.isInProbe()) {
        stopline_open_calls[thread.slot - 1] =
            &m_facts.emplace(describeForProbe(*call, dataLog.state, mpiKnowsTypes));
    }
}

OpenCall::~OpenCall() {
    stopline_open_calls[thread.slot - 1] = nullptr;
}

void OpenCall::noteInit() {
    mpiKnowsTypes = !rank.replays();
}

} // namespace stopline::preload
