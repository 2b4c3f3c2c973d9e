/* A plug-in with serial stand-ins for MPI, as the sequential builds of solvers have them. */
#include <stdio.h>

int MPI_Barrier(int comm) {
    return comm + 1;
}

int MPI_Comm_rank(int comm, int* rank) {
    return *rank = comm + 2;
}

void work(void) {
    int rank = 0;
    printf("result: serial %d %d\n", MPI_Barrier(10), MPI_Comm_rank(10, &rank));
}
