// Python frames in the stack of an mpi4py rank.
#pragma once

#include "replay/debugger/job/rank_process.h"

namespace stopline::replay {

/// The stack of a thread. Python frames replace the interpreter's. It also sets the process's Python stop.
void readSourceStack(RankProcess* process, int thread, int limit,
                     const mi::GdbSession::Handler<QVector<mi::Frame>>& handler);

} // namespace stopline::replay
