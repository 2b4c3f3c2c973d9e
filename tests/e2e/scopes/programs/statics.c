/* GCC describes `calls` as a constant, and `seen` as an automatic variable. */
#include <mpi.h>
#include <stdio.h>

void count(int round) {
    static int calls = 100;
#pragma omp parallel num_threads(1)
    {
        static double seen[2] = {0, 0.5};
        calls += round;
        seen[1] += round;
        printf("%d %g\n", calls, seen[1]); /* REGION */
    }
    puts("counted"); /* HOST */
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    for (int round = 1; round <= 3; ++round) {
        count(round);
    }
    MPI_Finalize();
}
