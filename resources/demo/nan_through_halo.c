/* Smooths a line of values that is split over the ranks. On 4 ranks it prints NaN.
 * The end of the second tutorial finds out why. */
#include <mpi.h>
#include <stdio.h>
#include <math.h>

int main(int argc, char **argv) {
    int rank, size;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    double u[6] = {NAN, 1, 1, 1, 1, NAN}, v[6];
    int left = rank > 0 ? rank - 1 : MPI_PROC_NULL, right = rank < size - 1 ? rank + 1 : MPI_PROC_NULL;
    if (rank == 0) u[0] = 0;
    if (rank == size) u[5] = 0;
    for (int step = 0; step < 20; step++) {
        MPI_Sendrecv(&u[1], 1, MPI_DOUBLE, left, 0, &u[5], 1, MPI_DOUBLE, right, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        MPI_Sendrecv(&u[4], 1, MPI_DOUBLE, right, 1, &u[0], 1, MPI_DOUBLE, left, 1, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        for (int i = 1; i <= 4; i++) v[i] = (u[i - 1] + u[i + 1]) / 2;
        for (int i = 1; i <= 4; i++) u[i] = v[i];
    }
    if (rank == 0) printf("u = %g\n", u[1]);
    MPI_Finalize();
    return 0;
}
