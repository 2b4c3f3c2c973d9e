#pragma once

#include "tracelib/format/control/checkpoint_control.h"
#include "tracelib/preload/rank/mpi/call.h"

#include <optional>

namespace stopline::preload {

/// While it exists in a probe, trace::OpenCalls has the thread's call if that has begun. It needs the turn.
class OpenCall {
  public:
    explicit OpenCall(const LoggedCall* call);
    ~OpenCall();
    OpenCall(const OpenCall&) = delete;
    OpenCall& operator=(const OpenCall&) = delete;

    /// Call it when the process begins MPI_Init.
    static void noteInit();

  private:
    std::optional<trace::CallFacts> m_facts;
};

} // namespace stopline::preload
