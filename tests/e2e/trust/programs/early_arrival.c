// Reads a receive buffer before its wait.
#include <mpi.h>
#include <stdio.h>
int halo, used;
int main(int argc, char **argv) {
    int rank;
    MPI_Request request;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    FILE *log = fopen(rank ? "/dev/null" : "truth.txt", "w");
    for (int step = 1; step <= 4; step++) {
        int edge = 100 * step;
        MPI_Irecv(&halo, 1, MPI_INT, 1 - rank, 0, MPI_COMM_WORLD, &request);
        MPI_Send(&edge, 1, MPI_INT, 1 - rank, 0, MPI_COMM_WORLD);
        MPI_Barrier(MPI_COMM_WORLD);
        used = halo; /* the program's bug: before the wait */
        fprintf(log, "%d\n", used);
        MPI_Wait(&request, MPI_STATUS_IGNORE);
        used = 0;
    }
    fclose(log);
    MPI_Finalize();
}
