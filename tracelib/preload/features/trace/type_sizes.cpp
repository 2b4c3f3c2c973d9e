#include "tracelib/preload/features/trace/type_sizes.h"

#include "tracelib/preload/logs/data/effects.h"
#include "tracelib/preload/rank/mpi/mpi_state.h"

namespace stopline::preload {

constinit TypeSizes typeSizes{};

std::uint64_t TypeSizes::ofPredefined(MPI_Datatype type) {
    return isPredefinedType(toWord(type)) ? ask(type) : 0;
}

std::uint64_t TypeSizes::ask(MPI_Datatype type) {
    const Asking asking;
    int size = 0;
    return mpi.real.Type_size(type, &size) == MPI_SUCCESS && size > 0 ? static_cast<std::uint64_t>(size) : 0;
}

} // namespace stopline::preload
