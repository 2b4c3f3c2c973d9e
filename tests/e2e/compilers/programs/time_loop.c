// Compilers unroll this loop completely.
#include <mpi.h>
double part = 1, total;
int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
#ifdef __clang__
    int steps = argc > 1 ? 3 : 4;
#else
    int steps = 4; // GCC would merge the last steps of both counts, and lose the counter there
#pragma GCC unroll 4
#endif
    for (int step = 0; step < steps; step++) {
        if (step == 2 && argc > 2) part = 5;
        MPI_Allreduce(&part, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD); // CALL
    }
    MPI_Finalize(); // END
}
