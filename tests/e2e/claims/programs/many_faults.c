/* One rank has several faults in one step, and two messages race there. In step 0, it is before MPI_Init and has no messages.
 * With a third argument the steps are slow, and rank 0 aborts at the end. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
enum { STEPS = 1500, N = 1024 };
double field = 1, zero, load[N], total[N];
int counter, *cells;
static void spoil(void) {
    field = zero / zero; /* FAULT */
    cells[4] = 1; /* NOLINT(clang-analyzer-security.ArrayBound) */
    load[0] = 1;
    puts("spoiled");
    fflush(stdout);
#pragma omp parallel num_threads(2)
    counter++;
}
static void race(int rank) {
    int word = 0;
    if (rank != 0) MPI_Send(&word, 1, MPI_INT, 0, 0, MPI_COMM_WORLD);
    for (int i = 0; rank == 0 && i < 2; i++) MPI_Recv(&word, 1, MPI_INT, MPI_ANY_SOURCE, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    if (rank == 1) MPI_Send(&word, 1, MPI_INT, 2, 7, MPI_COMM_WORLD); /* it is never received */
}
int main(int argc, char** argv) {
    const int bad_rank = atoi(argv[1]), bad_step = atoi(argv[2]);
    int rank;
    cells = calloc(4, sizeof *cells);
    if (bad_step == 0) spoil();
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int step = 1; step <= STEPS; step++) {
        if (rank == bad_rank && step == bad_step) spoil();
        if (argc > 3) usleep(2000);
        MPI_Allreduce(load, total, N, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD); /* SUM */
        load[0] = 0;
        if (step == bad_step) race(rank);
    }
    if (rank == 0 && argc > 3) abort();
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Finalize();
    return 0; /* LAST */
}
