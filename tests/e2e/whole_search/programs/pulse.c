/* Each of 48 steps computes for some milliseconds, and leaves its number in `done`. */
#include <mpi.h>

enum { n = 4 };
int done[n];
double work[n];

int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
    for (int step = 1; step <= 48; step++) {
        MPI_Barrier(MPI_COMM_WORLD);
#pragma omp parallel for num_threads(n)
        for (int i = 0; i < n; i++) {
            double own = work[i];
            for (int k = 0; k < 500000; k++) own = own / 2 + step;
            work[i] = own;
            done[i] = step;
        }
    }
    MPI_Barrier(MPI_COMM_WORLD); /* LAST */
    return MPI_Finalize();
}
