/* Rank 1 writes past a heap block if there is an argument. */
#include <mpi.h>
#include <stdlib.h>

int main(int argc, char **argv)
{
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    int *cells = calloc(4, sizeof *cells);
    int last = rank == 1 && argc > 1 ? 4 : 3;
    MPI_Barrier(MPI_COMM_WORLD);
    cells[last] = 1; /* NOLINT(clang-analyzer-security.ArrayBound) */
    MPI_Barrier(MPI_COMM_WORLD);
    free(cells);
    MPI_Finalize();
    return 0;
}
