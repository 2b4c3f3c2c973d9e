/* A sum without a race, whose rounding depends on the order of the threads, is sent in each step. */
#include <mpi.h>
#include <stdio.h>
int main(int argc, char** argv) {
    int level;
    double x = 0.3;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    for (int step = 0; step < 300; step++) {
        double sum = 0;
#pragma omp parallel for reduction(+ : sum)
        for (int i = 0; i < 1000; i++) sum += 3.9 * x * (1 - x) * i / 999000;
        MPI_Allreduce(&sum, &x, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    }
    printf("%a\n", x); /* LAST */
    MPI_Finalize();
}
