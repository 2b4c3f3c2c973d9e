#include "tracelib/preload/base/interpose.h"

#include "tracelib/preload/base/next_functions.h"

asm(".hidden __start_stopline_next\n.hidden __stop_stopline_next");

namespace stopline::preload {

void resolveNextFunctions() {
    for (NextFunction* entry = firstNextFunction; entry != endOfNextFunctions; ++entry) {
        entry->get();
    }
    dlerror(); // an older libc lacks some of them
    findLoaderErrorState();
}

} // namespace stopline::preload
