/* 3 ranks. Rank 2's send completes while rank 1 waits for rank 0; then rank 1 fails. If rank 0 is not
   delayed, as in a replay, rank 1 is at its failure before that send begins. usage: abort|crash|exit|error */
#include <mpi.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { kHalo = 20000 };
static double halo[kHalo];

static void fail(const char* how) {
    if (strcmp(how, "abort") == 0) {
        MPI_Abort(MPI_COMM_WORLD, 1);
    } else if (strcmp(how, "error") == 0) {
        MPI_Send(halo, 1, MPI_DOUBLE, 99, 0, MPI_COMM_WORLD);
    } else if (strcmp(how, "exit") == 0) {
        exit(1);
    }
    abort();
}

int main(int argc, char** argv) {
    static MPI_Request request;
    int rank;
    int token = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    if (rank == 0) {
        MPI_Send(&token, 1, MPI_INT, 1, 0, MPI_COMM_WORLD); /* DELAY */
        MPI_Barrier(MPI_COMM_SELF);
    } else if (rank == 1) {
        MPI_Irecv(halo, kHalo, MPI_DOUBLE, 2, 0, MPI_COMM_WORLD, &request);
        MPI_Recv(&token, 1, MPI_INT, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        fail(argv[1]);
    } else {
        usleep(700000);
        MPI_Send(halo, kHalo, MPI_DOUBLE, 1, 0, MPI_COMM_WORLD);
    }
    MPI_Barrier(MPI_COMM_WORLD); /* END */
    MPI_Finalize();
    return 0;
}
