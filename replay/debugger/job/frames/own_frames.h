// The frames of the preloaded library in a rank's stack.
#pragma once

#include "gdbmi/gdb/gdb_session.h"

#include <QVector>

#include <optional>

namespace stopline::replay {

/// Between the event of an MPI call and the program, the place differs from run to run.
[[nodiscard]] bool isBesideEvent(const QVector<mi::Frame>& frames);

/// False if a thread with this innermost frame cannot have a levelOfRunningWrapper().
[[nodiscard]] bool mayBeInWrapper(const mi::Frame& innermost);

/// The level of the outermost wrapper that runs only its own code and that of libc. It has a caller. A signal
/// handler of the library counts as a wrapper, together with its signal frame.
[[nodiscard]] std::optional<int> levelOfRunningWrapper(const QVector<mi::Frame>& frames);

} // namespace stopline::replay
