#include <mpi.h>
static double weigh(int rank, int step) {
    double total = 0;
    for (int i = 1; i <= 3; i++) {
        for (int j = 1; j <= i; j++) {
            total = total + step * j;
        }
        if (i == 2) {
            total = total + 0.5;
        }
    }
    if (rank == 1) {
        total = -total;
    }
    return total;
}
static void spin(long count) {
    double x = 0;
    for (long i = 0; i < count; i++)
        x += 1;
    for (int k = 0; k < 9; k++) MPI_Barrier(MPI_COMM_WORLD);
    x = -1; /* NOLINT(clang-analyzer-deadcode.DeadStores) */
}
int main(int argc, char** argv) {
    int rank = 0, step = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (;;) {
        step++;
        double part = weigh(rank, step);
        MPI_Allreduce(MPI_IN_PLACE, &part, 1, MPI_DOUBLE, MPI_MAX, MPI_COMM_WORLD);
        if (step == 4)
            break;
    }
#ifdef SPINS
    spin(SPINS);
#endif
    MPI_Finalize();
}
