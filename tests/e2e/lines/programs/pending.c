/* Rank 1 changes the buffer of a send that its receiver has not yet taken. */
#include <mpi.h>
#include <stddef.h>
enum { N = 20000 };
static double out[N], in[N];
int main(int argc, char** argv) {
    int me;
    MPI_Request open;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &me);
    if (me == 1) {
        for (int i = 0; i < N; i++) out[i] = 50;
        MPI_Isend(out, N, MPI_DOUBLE, 0, 0, MPI_COMM_WORLD, &open); /* SEND */
        out[15000] = -7 * argc; /* FAULT */
        MPI_Send(NULL, 0, MPI_INT, 0, 1, MPI_COMM_WORLD);
        MPI_Wait(&open, MPI_STATUS_IGNORE);
        out[15000] = -7 * argc;
    } else {
        MPI_Recv(NULL, 0, MPI_INT, 1, 1, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        MPI_Recv(in, N, MPI_DOUBLE, 1, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    }
    MPI_Finalize(); /* LAST */
}
