/* The last of nine million elements is unset. A far larger block is reserved and hardly used. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

static volatile long count = 9000000;
double* volatile reserve;

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    reserve = malloc(2L << 30);
    reserve[0] = 1;
    double* volatile values = malloc(count * sizeof(double)); /* values */
    for (long i = 0; i < count - 1; ++i) {
        values[i] = reserve[0];
    }
    double sum = 0;
    for (long i = 0; i < count; ++i) {
        sum += values[i]; /* NOLINT(clang-analyzer-core.uninitialized.Assign) */ /* sum */
    }
    MPI_Allreduce(MPI_IN_PLACE, &sum, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD); /* reduce */
    free(values);
    free(reserve);
    MPI_Finalize();
}
