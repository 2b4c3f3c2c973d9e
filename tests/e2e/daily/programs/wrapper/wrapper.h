// A header-only layer around MPI.
#include <mpi.h>

static void reduce_max(double* x) {
    MPI_Allreduce(MPI_IN_PLACE, x, 1, MPI_DOUBLE, MPI_MAX, MPI_COMM_WORLD);
}

#define MPI_Allreduce(in, out, ...) reduce_max(out)
