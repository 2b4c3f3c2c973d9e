/* A loop in which no rank waits for another. */
#include <mpi.h>

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    int rank = 0;
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int step = 0; step < 8; step++) {
        MPI_Send(&step, 1, MPI_INT, MPI_PROC_NULL, rank, MPI_COMM_WORLD);
    }
    return MPI_Finalize();
}
