// Nothing reads the first sum, so a change of its terms is harmless.
#include <mpi.h>
#include <stdio.h>
int main(int argc, char** argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    double x = 1.75 + rank, unused, total;
    double load = x * 0.125; /* HARMLESS */
    MPI_Allreduce(&load, &unused, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    double energy = x - 0.5; /* FAULT */
    MPI_Allreduce(&energy, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    if (rank == 0)
        printf("energy = %.6f\n", total);
    return MPI_Finalize();
}
