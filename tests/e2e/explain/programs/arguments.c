/* Rank 1 receives with a wrong argument, which the program's argument names. Its buffer is larger than the message. */
#include <mpi.h>
#include <string.h>

int main(int argc, char **argv) {
    int rank, size, data[4] = {0};
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    int count = 2 + 2 * rank;
    int peer = rank == 0 ? 1 : MPI_ANY_SOURCE;
    int tag = 5;
    if (rank == 0) {
        MPI_Send(data, count, MPI_INT, peer, tag, MPI_COMM_WORLD);
    } else {
        if (strcmp(argv[1], "COUNT") == 0) count = 1 - size; /* WRONG COUNT */
        if (strcmp(argv[1], "PEER") == 0) peer = size + 2; /* WRONG PEER */
        if (strcmp(argv[1], "TAG") == 0) tag = -7 * size; /* WRONG TAG */
        if (strcmp(argv[1], "OTHER") == 0) tag = 3 * size; /* OTHER TAG */
        MPI_Recv(data, count, MPI_INT, peer, tag, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    }
    return MPI_Finalize();
}
