#pragma once

#include <QString>

namespace stopline::app {

/// Returns the line's only call of one of mpi4py's methods for objects, such as "comm.allreduce"; else empty.
/// Such a method makes MPI calls with other names.
[[nodiscard]] QString objectCallIn(const QString& line);

} // namespace stopline::app
