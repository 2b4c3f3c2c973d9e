#pragma once

#include "gdbmi/gdb/gdb_session.h"

#include <QVector>

namespace stopline::replay {

/// True for frames of Stopline, MPI and system libraries.
[[nodiscard]] bool isLibraryFrame(const mi::Frame& frame);
/// Points into `frames`; null if all are library frames.
[[nodiscard]] const mi::Frame* innermostUserFrame(const QVector<mi::Frame>& frames);
/// The process has loaded mpi4py.
[[nodiscard]] bool runsPython(const mi::GdbSession& gdb);

} // namespace stopline::replay
