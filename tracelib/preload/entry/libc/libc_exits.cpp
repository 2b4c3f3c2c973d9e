// Ways in which a rank ends without MPI_Finalize: they stop first, if a debugger is there, and then go on as
// always. Those after a fatal MPI error are each MPI's own: ends_openmpi.cpp, ends_mpich.cpp.
#include "tracelib/preload/base/second_wrapper.h"
#include "tracelib/preload/entry/stages/fatal_end.h"
#include "tracelib/preload/features/files/own_writes.h"
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/logs/data/other_build.h"
#include "tracelib/preload/rank/process/rank.h"

#include <cstdlib>
#include <unistd.h>

namespace stopline::preload {

namespace {

void stopAtExit(int code) {
    if (otherBuild.isOn() && code != 0) {
        OtherBuild::abortAfterReport();
    }
    if (rank.owner && rank.phase == Phase::Live) {
        stopBeforeEnd(trace::StopReason::ExitNoFinalize, code);
    }
}

/// No exit handler follows.
void stopAtImmediateExit(int code) {
    stopAtExit(code);
    if (code == 0) {
        holdAtExit();
    }
}

} // namespace

} // namespace stopline::preload

using namespace stopline::preload;

STOPLINE_EXPORT void exit(int code) {
    stopAtExit(code);
    STOPLINE_NEXT(exit)(code);
    __builtin_unreachable();
}

STOPLINE_EXPORT void _exit(int code) {
    stopAtImmediateExit(code);
    stopline::preload::files::endOwnWrites();
    STOPLINE_NEXT(_exit)(code);
    __builtin_unreachable();
}

STOPLINE_EXPORT void _Exit(int code) {
    stopAtImmediateExit(code);
    STOPLINE_NEXT(_Exit)(code);
    __builtin_unreachable();
}

STOPLINE_EXPORT void quick_exit(int code) {
    stopAtExit(code);
    STOPLINE_NEXT(quick_exit)(code);
    __builtin_unreachable();
}

/// The first version also destroys the thread's objects.
STOPLINE_SECOND_WRAPPER(oldQuickExit, void, (int code), "quick_exit") {
    stopAtExit(code);
    oldQuickExit.next<void(int)>()(code);
}
