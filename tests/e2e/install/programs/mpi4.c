/* Calls of MPI 4 that both Open MPI 5 and MPICH have. Two ranks. */
#include <mpi.h>
#include <stdio.h>

int main(int argc, char **argv)
{
    int rank, got = 0, sum = 0, parts[2] = {0, 0}, ready[2] = {0, 1};
    MPI_Request request;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    int mine = 10 + rank, other = 1 - rank;
    if (rank == 0) {
        MPI_Isendrecv(&mine, 1, MPI_INT, other, 5, &got, 1, MPI_INT, other, 5, MPI_COMM_WORLD, &request);
        MPI_Wait(&request, MPI_STATUS_IGNORE);
    } else {
        MPI_Sendrecv(&mine, 1, MPI_INT, other, 5, &got, 1, MPI_INT, other, 5, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    }
    MPI_Allreduce_init(&got, &sum, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD, MPI_INFO_NULL, &request);
    MPI_Start(&request);
    MPI_Wait(&request, MPI_STATUS_IGNORE);
    MPI_Request_free(&request);
    if (rank == 0) {
        parts[1] = 7;
        MPI_Psend_init(parts, 2, 1, MPI_INT, other, 6, MPI_COMM_WORLD, MPI_INFO_NULL, &request);
        MPI_Start(&request);
        MPI_Pready_list(2, ready, request);
    } else {
        MPI_Precv_init(parts, 2, 1, MPI_INT, other, 6, MPI_COMM_WORLD, MPI_INFO_NULL, &request);
        MPI_Start(&request);
    }
    MPI_Wait(&request, MPI_STATUS_IGNORE);
    MPI_Request_free(&request);
    printf("got %d, sum %d, part %d\n", got, sum, parts[1]);
    MPI_Finalize();
    return 0;
}
