// Compilers unroll this loop completely.
#include <mpi.h>
double part = 1, total;
int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
    int steps = argc > 1 ? 3 : 4;
#ifndef __clang__
#pragma GCC unroll 4
#endif
    for (int step = 0; step < steps; step++) {
        if (step == 2 && argc > 2) part = 5;
        MPI_Allreduce(&part, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD); // CALL
    }
    MPI_Finalize(); // END
}
