// A pointer from the set-up causes a late crash.
#include <mpi.h>
#include <stdlib.h>
#define N 8192
static double* summary;
int main(int argc, char** argv) {
    int rank;
    static double out[N], in[N];
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    summary = calloc(8, sizeof *summary);
    if (rank == 1)
        summary = NULL; /* the fault */
    for (int step = 0; step < 1000; step++) {
        for (int i = 0; i < N; i++)
            out[i] = step + i;
        MPI_Sendrecv(out, N, MPI_DOUBLE, 1 - rank, 0, in, N, MPI_DOUBLE, 1 - rank, 0, MPI_COMM_WORLD,
                     MPI_STATUS_IGNORE);
    }
    summary[0] = in[0];
    MPI_Finalize();
}
