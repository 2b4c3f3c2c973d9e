// The order of messages: following the order log, and finding races while the rank runs.
#pragma once

#include "tracelib/preload/features/order/controls.h"
#include "tracelib/preload/features/order/forced.h"
#include "tracelib/preload/features/order/marked.h"
#include "tracelib/preload/features/order/online.h"

namespace stopline::preload {

/// All state that concerns the order of messages. The process has one instance, `ordering`.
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
