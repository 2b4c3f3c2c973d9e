/* One rank makes a NaN in one step, or in step 0 before MPI_Init. Rank 0 aborts much later. */
#include <mpi.h>
#include <stdlib.h>
#include <unistd.h>
double field = 1, zero;
static void spoil(void) {
    field = zero / zero; /* FAULT */
}
int main(int argc, char** argv) {
    const int bad_rank = atoi(argv[1]), bad_step = atoi(argv[2]);
    int rank;
    if (bad_step == 0) spoil();
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int step = 1; step <= 30; step++) {
        if (rank == bad_rank && step == bad_step) spoil();
        usleep(100000);
        MPI_Barrier(MPI_COMM_WORLD);
    }
    if (rank == 0) abort();
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Finalize();
}
