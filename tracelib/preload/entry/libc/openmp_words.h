// The arguments of the OpenMP runtimes' functions are integers and pointers, so one signature passes them on.
// Where the caller has passed fewer, the last words are its own variables, which other threads may be
// writing. A tail call would store old values there, so the files that define such functions are compiled
// without them.
#pragma once

#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/kernel.h"

#define STOPLINE_WORDS Word a, Word b, Word c, Word d, Word e, Word f, Word g, Word h, Word i, Word j, Word k
#define STOPLINE_PASS a, b, c, d, e, f, g, h, i, j, k
