/* Rank 0 runs each argument as a shell command, with a barrier before each. It exits if one fails. */
#include <mpi.h>
#include <stdlib.h>

int main(int argc, char** argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int step = 1; step < argc; ++step) {
        MPI_Barrier(MPI_COMM_WORLD);
        if (rank == 0 && system(argv[step]) != 0) {
            exit(1);
        }
    }
    return MPI_Finalize(); /* STOP */
}
