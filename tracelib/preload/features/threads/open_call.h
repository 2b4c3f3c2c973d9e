#pragma once

#include "tracelib/preload/rank/mpi/call.h"

namespace stopline::preload {

/// While it exists in a probe, trace::OpenCalls has the thread's call if that has begun. It needs the turn.
class OpenCall {
  public:
    explicit OpenCall(const LoggedCall* call);
    ~OpenCall();
    OpenCall(const OpenCall&) = delete;
    OpenCall& operator=(const OpenCall&) = delete;

    /// The process begins MPI_Init.
    static void noteInit();
};

} // namespace stopline::preload
