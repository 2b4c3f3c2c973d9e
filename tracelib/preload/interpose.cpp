#include "tracelib/preload/interpose.h"

asm(".hidden __start_stopline_next\n.hidden __stop_stopline_next");

namespace stopline::preload {

extern NextFunction firstNextFunction[] asm("__start_stopline_next");
extern NextFunction endOfNextFunctions[] asm("__stop_stopline_next");

namespace {

/// A later dlsym would clear the program's dlerror, and would not be safe in a signal handler.
__attribute__((constructor)) void resolveNextFunctions() {
    for (NextFunction* entry = firstNextFunction; entry != endOfNextFunctions; ++entry) {
        findNext(entry->address, entry->name);
    }
    dlerror(); // an older libc lacks some of them
}

} // namespace

} // namespace stopline::preload
