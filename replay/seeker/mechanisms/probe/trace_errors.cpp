#include "replay/seeker/mechanisms/probe/trace_errors.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/process/traced_thread.h"
#include "replay/seeker/mechanisms/probe/inquiry.h"

#include <cerrno>
#include <cstring>

namespace stopline::seek {

bool succeeds(process::RequestResult result) {
    if (!result) {
        STOPLINE_LOG("ptrace request ", result.request, " on thread ", result.thread, ": ",
                     std::strerror(result.error));
    }
    return bool(result);
}

void throwTraceError(process::RequestResult result) {
    throw SearchError(
        std::string("cannot be searched, because ptrace failed: ") + std::strerror(result.error) +
        " (request " + std::to_string(result.request) + ")" +
        (result.error == ESRCH ? "; a replay process was killed, and the host may be out of memory" : ""));
}

void require(process::RequestResult result) {
    if (!succeeds(result)) {
        throwTraceError(result);
    }
}

bool requireIfAlive(process::RequestResult result) {
    if (!succeeds(result) && result.error != ESRCH) {
        throwTraceError(result);
    }
    return bool(result);
}

} // namespace stopline::seek
