#pragma once

#include <QString>

namespace stopline::replay {

/// Whose code a frame runs, as far as the path of its file tells.
enum class CodeOwner {
    User,
    Library, ///< installed by the system or a package manager
    Binding, ///< it passes the user's arguments on to MPI, as mpi4py does
    Runtime, ///< MPI, libc, the compiler's libraries, Python's interpreter and Stopline
};

/// Of a program or shared library. Thread-safe.
[[nodiscard]] CodeOwner ownerOfModule(const QString& path);
/// Of a Python script or a header.
[[nodiscard]] CodeOwner ownerOfSource(const QString& path);

} // namespace stopline::replay
