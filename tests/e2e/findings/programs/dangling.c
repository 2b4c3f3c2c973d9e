/* A correct program. A freed array of int has the address of a new buffer of double. */
#include <mpi.h>
#include <stdint.h>
#include <stdlib.h>

static int* counts;

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    int* sizes = malloc(64);
    counts = sizes;
    const uintptr_t freed = (uintptr_t)sizes;
    free(sizes);
    void* times = malloc(64);
    *(double*)times = 1;
    MPI_Bcast(times, 1, MPI_DOUBLE, 0, MPI_COMM_WORLD);
    if ((uintptr_t)times != freed) {
        MPI_Abort(MPI_COMM_WORLD, 1);
    }
    if (argc > 1) {
        counts = times;
        MPI_Bcast(counts, 1, MPI_DOUBLE, 0, MPI_COMM_WORLD); /* named */
    }
    free(times);
    MPI_Finalize();
}
