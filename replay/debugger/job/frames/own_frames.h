// The frames of the preloaded library in a rank's stack.
#pragma once

#include "gdbmi/gdb/gdb_session.h"

#include <QVector>

#include <optional>

namespace stopline::replay {

[[nodiscard]] bool isSignalFrame(const mi::Frame& frame);

/// Between the event of an MPI call and the program, the place differs from run to run.
[[nodiscard]] bool isBesideEvent(const QVector<mi::Frame>& frames);

/// False if a thread with this innermost frame cannot have a levelOfRunningWrapper().
[[nodiscard]] bool mayBeInWrapper(const mi::Frame& innermost);

/// The level of the outermost wrapper that runs only its own code and that of libc. It has a caller. A signal
/// handler of the library counts as a wrapper, together with its signal frame.
[[nodiscard]] std::optional<int> levelOfRunningWrapper(const QVector<mi::Frame>& frames);

/// The address at which the program goes on after that wrapper. It lies beyond the callers in libc, because a
/// peek cannot tell a signal frame from those.
[[nodiscard]] std::optional<quint64> addressAfterWrapper(const QVector<mi::Frame>& frames);

} // namespace stopline::replay
