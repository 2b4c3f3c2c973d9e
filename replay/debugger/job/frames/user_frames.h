#pragma once

#include "gdbmi/gdb/gdb_session.h"

#include <QVector>

namespace stopline::replay {

/// True for frames of Stopline, MPI and system libraries, and for installed Python code that the user's has
/// called.
[[nodiscard]] bool isLibraryFrame(const mi::Frame& frame);
/// Tells which frames of one stack are left out as library code. In a stack without a source line of the
/// user, the named frames of installed libraries stay, because most of a packaged program is such a library.
class LibraryFrames {
  public:
    explicit LibraryFrames(const QVector<mi::Frame>& stack);
    [[nodiscard]] bool operator()(const mi::Frame& frame) const;

  private:
    bool m_hasUserLine;
    bool m_hasPython;
    /// The frames up to this level belong to the wait of a thread in a checkpoint. It is -1 if there are
    /// none.
    int m_parkedBelow;
};

/// The result points into `frames`. It is null if all are library frames.
[[nodiscard]] const mi::Frame* innermostUserFrame(const QVector<mi::Frame>& frames);
[[nodiscard]] bool hasMpi4py(const QVector<mi::Library>& libraries);
/// The process has loaded mpi4py, or watchPython() has found a script in it.
[[nodiscard]] bool runsPython(const mi::GdbSession& gdb);

} // namespace stopline::replay
