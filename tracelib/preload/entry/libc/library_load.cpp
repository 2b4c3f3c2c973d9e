#include "tracelib/preload/entry/libc/library_load.h"
#include "tracelib/preload/base/unset_fill.h"

#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/thread_state.h"
#include "tracelib/preload/entry/stages/late_finalize.h"
#include "tracelib/preload/entry/stages/session.h"
#include "tracelib/preload/features/files/own_writes.h"
#include "tracelib/preload/features/files/past.h"
#include "tracelib/preload/features/files/view.h"
#include "tracelib/preload/features/loader/exported_names.h"
#include "tracelib/preload/logs/data/other_build.h"
#include "tracelib/preload/rank/mpi/dialect.h"

namespace stopline::preload {

/// The only constructor. All state is constant-initialised, because other libraries' constructors call the
/// entry points earlier.
__attribute__((constructor)) static void load() {
    exportedNames.start(kMpiFamily);
    hookFileStreams();
    resolveNextFunctions();
    findNextMmap();
    files::View::instance(); // the program may change its environment before its first file operation
    const LibraryScope scope;
    const KeepErrno keep;
    findClocks();
    findRandom();
    findSystemCall();
    otherBuild.start();
    startSession(); // takes the first checkpoint
    if (otherBuild.isOn() && !files::isPast()) {
        kernel(SYS_exit_group, 0); // only the confined copies of that checkpoint may run the program
    }
    unsetFill.afterCall(); // for the program's constructors
}

__attribute__((destructor)) static void unload() {
    endSession();
    scheduleDeferredStop();
    files::endAllWrites();
}

} // namespace stopline::preload
