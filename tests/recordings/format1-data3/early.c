// Reads a receive buffer before its wait.
#include <mpi.h>
#include <stdio.h>

int main(int argc, char** argv) {
    int rank, halo = 0, total = 0;
    MPI_Request request;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int step = 1; step <= 4; step++) {
        MPI_Irecv(&halo, 1, MPI_INT, 1 - rank, 0, MPI_COMM_WORLD, &request);
        MPI_Ssend(&step, 1, MPI_INT, 1 - rank, 0, MPI_COMM_WORLD);
        MPI_Barrier(MPI_COMM_WORLD);
        total += halo;
        MPI_Wait(&request, MPI_STATUS_IGNORE);
    }
    printf("rank %d total %d\n", rank, total);
    return MPI_Finalize();
}
