// Python frames in the stack of an mpi4py rank.
#pragma once

#include "replay/job/rank_process.h"

namespace stopline::replay {

/// The stack of a thread. Python frames replace the interpreter's.
void readSourceStack(RankProcess* process, int thread, int limit,
                     const mi::GdbSession::Handler<QVector<mi::Frame>>& handler);

/// The RunOn::condition that leads to the Python line at which the process has stopped; empty at other stops.
/// It is known once the stack has been read.
[[nodiscard]] QString pythonRouteOf(const RankProcess& process);
/// Why the Python frames could not be read at this stop; empty if they could.
[[nodiscard]] QString pythonProblemOf(const RankProcess& process);
[[nodiscard]] bool isPythonRoute(const QString& condition);
/// The bytes of a trace::PythonRoute, up to its last hop.
[[nodiscard]] QByteArray bytesOfRoute(const QString& condition);
/// False for the stop of a thread whose way cannot be repeated.
[[nodiscard]] bool routeHasHops(const QString& condition);

} // namespace stopline::replay
