/* Stands in for mpi4py, which conda-forge does not build for each new version of Python at once. */
#include <mpi.h>
#include <stddef.h>

int start(void) {
    return MPI_Init(NULL, NULL);
}

int sum(int value) {
    int total = 0;
    MPI_Allreduce(&value, &total, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
    return total;
}

int finish(void) {
    return MPI_Finalize();
}
