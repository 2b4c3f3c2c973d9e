#pragma once

#include <QString>

namespace stopline::replay {

/// Says whose code a frame runs, as far as the path of its file tells.
enum class CodeOwner {
    User,
    Library, ///< The system or a package manager has installed it.
    Binding, ///< It passes the user's arguments on to MPI, as mpi4py does.
    Runtime, ///< It belongs to MPI, libc, the compiler's libraries, Python's interpreter or Stopline.
};

/// Classifies a program or a shared library. It is thread-safe.
[[nodiscard]] CodeOwner ownerOfModule(const QString& path);
/// Classifies a Python script or a header.
[[nodiscard]] CodeOwner ownerOfSource(const QString& path);

} // namespace stopline::replay
