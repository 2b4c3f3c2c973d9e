/* 2 ranks. Steps: stopline record; stopline info. The receive is cancelled and never waited for.
   Right: listed as an open request that was cancelled. Seen: "receive waits, not sent", no word of the
   cancel. */
#include <mpi.h>
int main(int argc, char** argv) {
    int x;
    MPI_Request r;
    MPI_Init(&argc, &argv);
    MPI_Irecv(&x, 1, MPI_INT, MPI_ANY_SOURCE, 7, MPI_COMM_WORLD, &r);
    MPI_Cancel(&r);
    MPI_Finalize();
}
