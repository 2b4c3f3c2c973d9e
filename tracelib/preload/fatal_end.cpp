#include "tracelib/preload/fatal_end.h"

#include "tracelib/preload/frame.h"
#include "tracelib/preload/inputs/values_impl.h"

namespace stopline::preload {

using trace::ErrorClass;
using trace::ValueKind;

namespace {

template <typename Low, typename High>
void notePair(ValueKind kind, Low low, High high) {
    noteValue(kind, static_cast<std::int64_t>(
                        bothOf(static_cast<std::int32_t>(low), static_cast<std::int32_t>(high))));
}

/// Returns the error class; for MPI_ERR_IN_STATUS, that of the request that failed.
ErrorClass noteFailedCall(ErrorClass error) {
    const PendingResult* pending = thread.pendingResult;
    notePair(ValueKind::FatalCall, thread.ordinal,
             pending != nullptr ? static_cast<int>(pending->function()) : -1);
    if (pending == nullptr || (!hasReceived(error) && error != ErrorClass::InStatus)) {
        return error; // MPI has not filled in any status
    }
    const RankLock lock;
    DetailsView d;
    pending->describe(d, MPI_ERR_TRUNCATE);
    notePair(ValueKind::FatalStatus, d.status.source, d.status.tag);
    for (const Completion& completion : std::span(d.completions, d.completionCount)) {
        notePair(ValueKind::FatalRequest, completion.request.back, completion.index);
        notePair(ValueKind::FatalStatus, completion.status.source, completion.status.tag);
        if (error == ErrorClass::InStatus && completion.error != ErrorClass::Success) {
            error = completion.error;
        }
    }
    return error;
}

} // namespace

void noteFatalEnd(trace::StopReason reason, std::int32_t code) {
    static constinit std::atomic<bool> noted{false};
    if (!valueState.noting || valueState.busy || noted.exchange(true)) {
        return;
    }
    valueState.busy = true;
    if (reason == trace::StopReason::MpiError && thread.depth != 0) {
        code = static_cast<std::int32_t>(noteFailedCall(static_cast<ErrorClass>(code)));
    }
    notePair(ValueKind::Fatal, code, reason);
    valueState.busy = false;
}

} // namespace stopline::preload
