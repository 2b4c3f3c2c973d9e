#pragma once

#include "tracelib/preload/features/order/controls.h"
#include "tracelib/preload/features/order/forced.h"
#include "tracelib/preload/features/order/marked.h"
#include "tracelib/preload/features/order/online.h"

namespace stopline::preload {

/// The state of all that concerns the order of messages.
struct Ordering {
    Forced forced;
    ControlMessages controls;
    Marked marked;
    Online online;
};
extern Ordering ordering;

/// Delays the calling thread now and then, so that orders happen which seldom do.
void delayNowAndThen();

} // namespace stopline::preload
