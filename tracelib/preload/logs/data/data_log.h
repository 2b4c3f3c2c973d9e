#pragma once

#include "tracelib/preload/logs/data/absolute_addresses.h"
#include "tracelib/preload/logs/data/call_logger.h"
#include "tracelib/preload/logs/data/call_replayer.h"
#include "tracelib/preload/logs/data/datatypes.h"
#include "tracelib/preload/logs/data/window_table.h"
#include "tracelib/preload/rank/process/rank.h"

namespace stopline::preload {

/// The data log of the process, with one instance, `dataLog`. rank.logMode says whether it is written or
/// replayed.
struct DataLog {
    const ThreadState* owner = nullptr; ///< This is the thread that claimed the mapping.
    LogState state;
    CallLogger logger;
    CallReplayer replayer;
    AttributeCallbacks callbacks;
    AbsoluteAddresses addresses;
    WindowTable windows;
    TypeLayouts layouts;

    /// Returns true if the calling thread may write or read the log now.
    [[nodiscard]] bool isUsable() const {
        return rank.logMode != LogMode::Off && rank.owner && !thread.inCall;
    }
};
extern DataLog dataLog;

} // namespace stopline::preload
