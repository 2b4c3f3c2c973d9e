// The one walk that finds the basic types of a datatype, for the checks and for the data log.
#pragma once

#include "tracelib/format/data/type_signature.h"
#include "tracelib/preload/rank/mpi/dialect.h"

namespace stopline::preload {

struct TypeFacts {
    trace::TypeSignature signature;
    bool byteOffsets = false; ///< It has displacements in bytes, so it may span several variables.
};

/// Asks MPI each time, so callers keep the result.
[[nodiscard]] TypeFacts examineType(MPI_Datatype type);

} // namespace stopline::preload
