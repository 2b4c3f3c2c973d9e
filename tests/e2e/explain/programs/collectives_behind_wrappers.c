// Rank 1 calls a wrapper of collectives once more than rank 0. The stacks part in main.
#include <mpi.h>
#include <stdio.h>
#define APART __attribute__((noipa))
APART void lap(MPI_Comm comm, const char* label) {
    if (MPI_Wtime() >= 0)
        MPI_Barrier(comm);
    double t = 0, least;
    MPI_Reduce(&t, &least, 1, MPI_DOUBLE, MPI_MIN, 0, comm);
    puts(label);
}
APART int trade(MPI_Comm comm, int* out, int* in) {
    MPI_Alltoall(out, 1, MPI_INT, in, 1, MPI_INT, comm);
    return in[0];
}
int main(int argc, char** argv) {
    int me, batch, out[2] = {1, 2}, in[2];
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &me);
    if (me == 0) {
        for (batch = 2; batch > 0; batch--) {
            MPI_Send(&batch, 1, MPI_INT, 1, 0, MPI_COMM_WORLD);
            lap(MPI_COMM_WORLD, "sent");
        }
        MPI_Send(&batch, 1, MPI_INT, 1, 0, MPI_COMM_WORLD);
    } else {
        do {
            MPI_Recv(&batch, 1, MPI_INT, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
            lap(MPI_COMM_WORLD, "got"); /* BUG: also for the end marker */
        } while (batch > 0);
    }
    trade(MPI_COMM_WORLD, out, in);
    MPI_Finalize();
}
