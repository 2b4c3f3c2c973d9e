#include "tracelib/preload/entry/stages/late_finalize.h"

#include "tracelib/preload/base/dynamic_module.h"
#include "tracelib/preload/base/mpi_names.h"
#include "tracelib/preload/entry/stages/fatal_end.h"

#include <cstdlib>

namespace stopline::preload {

namespace {

constinit bool isExitStopDeferred = false;

bool mayFinalizeAtExit() {
    bool may = false;
    forEachModule([&may](const LoadedModule& module) {
        const DynamicModule dynamic(module);
        bool finalizes = false;
        bool hasHandlers = false;
        dynamic.changeImports([&](const Symbol& symbol, Word value) {
            finalizes = finalizes || dynamic.nameOf(symbol) == "MPI_Finalize";
            hasHandlers = hasHandlers || dynamic.nameOf(symbol) == "__cxa_atexit";
            return value;
        });
        may = may || (finalizes && hasHandlers && !isMpisOwn(module.path));
        return 0;
    });
    return may;
}

void stopUnlessFinalized(int code, void* /*unused*/) {
    if (rank.phase == Phase::Live) {
        stopBeforeEnd(trace::StopReason::ExitNoFinalize, code);
    }
}

void holdAfterHandlers(int code, void* /*unused*/) {
    if (code == 0) {
        holdAtExit();
    }
}

} // namespace

// A fork may have inherited the loader's lock.
void stopAfterMain(int code) {
    isExitStopDeferred = code == 0 && rank.owner && mayFinalizeAtExit();
    if (!isExitStopDeferred) {
        stopUnlessFinalized(code, nullptr);
    }
}

// The handler that is registered last runs first.
void scheduleDeferredStop() {
    if (mustHoldAtExit()) {
        on_exit(holdAfterHandlers, nullptr);
    }
    if (isExitStopDeferred) {
        on_exit(stopUnlessFinalized, nullptr);
    }
}

} // namespace stopline::preload
