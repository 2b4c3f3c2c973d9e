/* free() aborts while it holds the heap's lock, and Open MPI's handler of SIGABRT then blocks in malloc. */
#include <mpi.h>
#include <stdlib.h>

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    double* rain = calloc(5001, sizeof *rain);
    double* spare = calloc(5001, sizeof *spare);
    for (int step = 0; step < 30; step++) {
        rain[step == 25 ? 5001 : step] = 1.5; /* NOLINT(clang-analyzer-security.ArrayBound) */
        MPI_Barrier(MPI_COMM_WORLD);
    }
    free(spare); /* FREE */
    free(rain);
    return MPI_Finalize();
}
