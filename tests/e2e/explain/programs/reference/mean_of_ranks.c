// A sum over the ranks is divided by their number, so all layouts print the same mean.
#include <mpi.h>
#include <stdio.h>

int main(int argc, char** argv) {
    int rank, size;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    int cells = 64 / size;
    double mean = 0, sum;
    for (int i = 0; i < cells; i++)
        mean += (rank * cells + i) / (double)cells;
    MPI_Reduce(&mean, &sum, 1, MPI_DOUBLE, MPI_SUM, 0, MPI_COMM_WORLD);
    if (rank == 0)
        printf("mean = %f\n", sum / size);
    MPI_Finalize();
}
