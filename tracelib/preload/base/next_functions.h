// The linker gathers all uses of STOPLINE_NEXT between these two.
#pragma once

#include "tracelib/preload/base/interpose.h"

namespace stopline::preload {

extern NextFunction firstNextFunction[] asm("__start_stopline_next");
extern NextFunction endOfNextFunctions[] asm("__stop_stopline_next");

} // namespace stopline::preload
