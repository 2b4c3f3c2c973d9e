/* The functions of sweeps.c, for a shared library. */
#include <mpi.h>

int shares = 0;

long sweep(int cells, int number) {
    long sum = 0;
    for (int i = 0; i < cells; i++) {
        sum += number;
    }
    return sum;
}

long share(long sum) {
    shares++;
    MPI_Allreduce(MPI_IN_PLACE, &sum, 1, MPI_LONG, MPI_SUM, MPI_COMM_WORLD);
    return sum;
}
