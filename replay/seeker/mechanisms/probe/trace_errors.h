// The seeker passes the result of each request to a traced thread through one of these functions. They log a
// failure, and decide whether it ends the query.
#pragma once

#include "gdbmi/base/process/traced_thread.h"

namespace stopline::seek {

/// It never throws. It is for destructors, and for callers that explain a failure themselves.
[[nodiscard]] bool succeeds(process::RequestResult result);
/// Throws SearchError on any failure.
void require(process::RequestResult result);
/// Works like require(), but returns false for a thread that is being killed. waitpid() then reports its end.
[[nodiscard]] bool requireIfAlive(process::RequestResult result);
[[noreturn]] void throwTraceError(process::RequestResult result);

} // namespace stopline::seek
