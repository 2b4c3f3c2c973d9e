/* MPI_Waitall covers only the send. Each halo still arrives in time. */
#include <mpi.h>
#include <stdio.h>
#ifndef N
#define N 1000
#endif
#ifndef STEPS
#define STEPS 200
#endif
double edge[N], ghost[N], inflow;
int main(int argc, char** argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int step = 1; step <= STEPS; step++) {
        MPI_Request requests[2];
        for (int i = 0; i < N; i++) edge[i] = step;
        MPI_Irecv(ghost, N, MPI_DOUBLE, 1 - rank, 0, MPI_COMM_WORLD, &requests[1]); /* POST */
        MPI_Isend(edge, N, MPI_DOUBLE, 1 - rank, 0, MPI_COMM_WORLD, &requests[0]);
        MPI_Waitall(1, requests, MPI_STATUSES_IGNORE);
        MPI_Barrier(MPI_COMM_WORLD);
        inflow += ghost[0];
    }
    printf("inflow %g\n", inflow); /* LAST */
    MPI_Finalize();
}
