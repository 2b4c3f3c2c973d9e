/* Relaxes a constant array of so many cells for so many seconds. One cell gets a surplus after 55% of that time. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

long n;
double *u;

int main(int argc, char **argv) {
    int rank, is_damaged = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    n = atol(argv[1]);
    u = malloc(n * sizeof *u);
    for (long i = 0; i < n; i++) u[i] = 1;
    const double begin = MPI_Wtime(), seconds = atof(argv[2]);
    double share = 0;
    for (int step = 1; share < 1; step++) {
        for (long i = 0; i + 1 < n; i++) u[i] = u[i + 1] = (u[i] + u[i + 1]) / 2;
        if (rank == 0 && share > 0.55 && !is_damaged) {
            u[n / 2] += 0.5;
            is_damaged = 1;
            printf("wrong write in step %d\n", step);
        }
        share = (MPI_Wtime() - begin) / seconds;
        MPI_Allreduce(MPI_IN_PLACE, &share, 1, MPI_DOUBLE, MPI_MAX, MPI_COMM_WORLD);
    }
    return MPI_Finalize();
}
